import { type Field, optional, text } from './field.js';

/** `CURRENCY`: the ISO 4217 code of all prices and costs. It labels amounts and never converts them. */
export function currencyField(): Field<string | undefined> {
  return optional(
    text('CURRENCY', {
      pattern: new RegExp(`^(?:${Intl.supportedValuesOf('currency').join('|')})$`),
      wanted: 'an ISO 4217 currency code in capital letters, such as USD, EUR or JPY',
    }),
  );
}
