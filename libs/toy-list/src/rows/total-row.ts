/** Matches the word "total" in the languages that European and American spreadsheets use. */
const totalWord =
  /^(?:grand |sub)?(?:total(?:s|e|en|es)?|sum|summe|gesamt(?:summe)?|insgesamt|somme|suma|soma|totaal|totalt|łącznie|razem|celkem|összesen|yhteensä|итого|σύνολο|合計)\s*:?$/iu;

export interface Figures {
  readonly quantity: number | undefined;
  readonly priceCents: number | undefined;
}

/**
 * Whether a row is the total of the rows above it, and therefore must not be sold as a toy. That is the case if its
 * name is a word for "total", or if both its quantity and its price are the sums of their columns. If the row has no
 * name or no price, one such sum is enough. `label` is the row's first filled cell, which stands in for an empty name.
 */
export function isTotalRow(
  { name, price, label }: Readonly<Record<'name' | 'price' | 'label', string>>,
  figures: Figures,
  above: readonly Figures[],
): boolean {
  if (totalWord.test(name || label)) return true;
  if (above.length < 2) return false;
  const isSum = (column: keyof Figures): boolean =>
    figures[column] !== undefined && figures[column] === above.reduce((sum, toy) => sum + (toy[column] ?? 0), 0);
  if (name === '' || price === '') return isSum('quantity') || isSum('priceCents');
  return isSum('quantity') && isSum('priceCents');
}
