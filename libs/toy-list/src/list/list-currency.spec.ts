import { describe, expect, it } from '@jest/globals';
import { optionsInSetting } from '../table/list-options.js';
import { problemLines } from './problem-lines.js';
import { parseToys } from './toys-csv.js';

/** Returns the prices in cents, followed by "warning" if the report has one on the currency, or else the error. */
function read(rows: string, currency: string, options = ''): string {
  const list = parseToys(rows.replaceAll(' / ', '\n'), { currency, options: optionsInSetting(options) });
  if (list.kind === 'invalid') return problemLines(list, '').join('\n');
  return [...list.toys.map((toy) => toy.priceCents), ...(list.reading.storeCurrency ? ['warning'] : [])].join(' ');
}

const priced = (...prices: readonly string[]): string =>
  ['name;quantity;price', ...prices.map((price, at) => `Toy ${at};${at + 1};${price}`)].join(' / ');
const refusal = (code: string): RegExp => new RegExp(`prices in ${code}: .*store's CURRENCY\\n.*CURRENCY=${code}`);

describe('the currency of a toy list', () => {
  it('is not checked if the list names none', () => {
    for (const currency of Intl.supportedValuesOf('currency')) expect(read(priced('2.50'), currency)).toBe('250');
  });

  it.each([
    ['$2', 'USD CAD MXN'],
    ['£2', 'GBP EGP GIP'],
    ['2 kr.', 'DKK SEK ISK'],
    ['Fr. 2.–', 'CHF XOF'],
    ['¥2', 'JPY CNY'],
    ['2元', 'CNY TWD'],
    ['C$2', 'CAD NIO'],
    ['2 руб.', 'RUB BYN'],
    ['Rs. 2/-', 'INR PKR LKR'],
    ['2 Dhs', 'AED MAD'],
  ])('stops no import with the shared sign in %s, and causes no warning in %s', (price, currencies) => {
    for (const currency of currencies.split(' ')) expect(read(priced(price), currency)).toBe('200');
    expect(read(priced(price), 'EUR')).toBe('200 warning');
  });

  it.each([
    ['2 lei', 'MDL'],
    ['₩2', 'KPW'],
  ])('accepts %s in %s, which uses the sign of another currency', (price, currency) => {
    expect(read(priced(price), currency)).toBe('200');
  });

  it.each([
    ['1500 JPY', 'JPY', 1500],
    ['usd 2', 'USD', 2],
    ['US$2', 'USD', 2],
    ['2 €', 'EUR', 2],
    ['2 Euros', 'EUR', 2],
    ['1,500円', 'JPY', 1500],
    ['1,500원', 'KRW', 1500],
    ['2 zł', 'PLN', 2],
    ['2 lei', 'RON', 2],
    ['2 лв.', 'BGN', 2],
    ['R$ 2,00', 'BRL', 2],
    ['NT$2', 'TWD', 2],
    ['₦2', 'NGN', 2],
    ['₹1,25,000.00', 'INR', 125_000],
    ['Rp1.677.000', 'IDR', 1_677_000],
    ['Rp. 1.677.000,-', 'IDR', 1_677_000],
    ['1.299,00 TL', 'TRY', 1299],
    ['RM2.00', 'MYR', 2],
    ['1 200 грн', 'UAH', 1200],
    ['2 грн.', 'UAH', 2],
    ['S/ 2.00', 'PEN', 2],
    ['S/.2', 'PEN', 2],
    ['R 2', 'ZAR', 2],
    ['1.200.000đ', 'VND', 1_200_000],
    ['2 บาท', 'THB', 2],
    ['KSh 2', 'KES', 2],
    ['\u200f2.00 د.إ.\u200f', 'AED', 2],
  ])('makes %s a price in %s, and in no other currency', (price, code, amount) => {
    expect(read(priced(price), code)).toBe(String(amount * 100));
    expect(read(priced(price), 'GBP')).toMatch(refusal(code));
  });

  it.each([
    ['a column', 'name;quantity;price;currency / Top;1;$2;CAD', ''],
    ['the end of the header', 'name;quantity;Price (CAD) / Top;1;2', ''],
    ['another part of the header', 'name;quantity;CAD net / Top;1;2', '--column price=#3'],
    ['the header of a sale price', 'name;quantity;price;Sale CA$ / Top;1;3;2', '--column sale-price=#4'],
    ['one of the rows', priced('2', '3 CAD'), ''],
    ['a row after its shared sign', priced('$2', '3 CAD'), ''],
  ])('stops the import, even with --skip-invalid, if %s names another one', (_, rows, options) => {
    expect(read(rows, 'USD', `${options} --skip-invalid`)).toMatch(refusal('CAD'));
    expect(read(rows, 'CAD', options)).toMatch(/^200( 300)?$/);
  });

  it('is read from a header if its code is a word in capitals, but not from the name of a shop', () => {
    expect(read('name;quantity;Fiyat (TRY) / Top;1;2', 'USD', '--column price=#3')).toMatch(refusal('TRY'));
    expect(read('name;quantity;Price [Top] / Top;1;2', 'USD')).toBe('200');
  });

  it.each([priced('2 USD', '3 EUR'), priced('3 EUR', '2 USD'), priced('$2', '3 €')])(
    'makes only the foreign row of %s invalid',
    (rows) => {
      expect(read(rows, 'USD')).toMatch(/price "3 .*CURRENCY/);
      expect(read(rows, 'USD', '--skip-invalid')).toBe('200');
    },
  );

  it('does not depend on rows that are not imported', () => {
    expect(read(priced('3 JPY', '2'), 'USD', '--skip "name=Toy 0"')).toBe('200');
  });

  it('is the same for the spellings of one sign', () => {
    expect(read(priced('Rs. 2', 'Rs 3', 'RS4', '₹5'), 'INR')).toBe('200 300 400 500');
  });

  it.each(['12 pcs', '1.5K', '2 L', '10 %', '5 km', '2 R', 'K5', '$.50', 'RM.50', 'Rp 5 TL'])(
    'does not make a price of %s',
    (cell) => {
      for (const currency of ['USD', 'HNL', 'MMK', 'ZAR'])
        expect(read(priced(cell), currency)).toContain(`price "${cell}": it must be an amount`);
    },
  );

  it('makes a second price of a column such as R1 only if the prices have that sign', () => {
    const rows = (price: string): string => `name;quantity;price;Rak / Top;1;${price};R1 / Drum;2;${price};R7`;

    expect(read(rows('9'), 'ZAR')).toBe('900 900');
    expect(read(rows('R9'), 'ZAR')).toContain('looks like a second price');
  });
});
