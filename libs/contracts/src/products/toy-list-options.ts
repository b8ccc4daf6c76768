/** The options for importing a product file. Each is a flag of `lab toys import` and a query parameter. */
export const toyListOptions = [
  {
    name: 'column',
    value: 'role=column',
    help: 'use a column as name, quantity (repeat to add up), price, sale-price, discount, surcharge, option, product or currency',
  },
  { name: 'ignore', value: 'column', help: 'ignore a column' },
  { name: 'ignore-others', value: undefined, help: 'ignore all columns that are not used, whatever they look like' },
  { name: 'only', value: 'column=value', help: 'sell only the rows with this value (repeat for more values)' },
  { name: 'skip', value: 'column=value', help: 'skip the rows with this value' },
  { name: 'skip-invalid', value: undefined, help: 'skip the rows that cannot be read instead of rejecting the list' },
  { name: 'long-names', value: 'action', help: 'for names over 64 characters: reject (default), shorten or skip' },
  { name: 'default-quantity', value: 'count', help: 'the stock of toys that have no count' },
  { name: 'decimal-mark', value: 'mark', help: 'point or comma, for numbers such as 1.000' },
  { name: 'round-prices', value: undefined, help: 'round prices that have more than two decimals' },
  { name: 'bring-back', value: undefined, help: 'add the listed toys that were removed, with their listed stock' },
] as const;

export type ToyListOptionName = (typeof toyListOptions)[number]['name'];

/** The values of each option that is given, in order. An option without an argument has the value `true`. */
export type ToyListOptions = Readonly<Partial<Record<ToyListOptionName, readonly string[]>>>;
