/*
 * Tells the value of one variant from a value that stands for several. All texts are in folded form. A value that these
 * patterns do not know is neither, so the import asks the user about it if the stock suggests a total.
 */

/** The name of an option before its value, as in `Size=L` or `Colour: red`. */
const optionName = /^[^=:,;|]{1,30}[=:] ?/;
const size = /^(?:\d?x{0,3}[sl]|m|small|medium|large|\d+(?:[.,]\d+)? ?(?:[cm]?m|in|inch|k?g|m?l|pcs|pieces))$/;
const colours = new Set(
  `red blue green yellow orange purple pink brown black white grey gray gold silver
   rot blau grun gelb lila rosa braun schwarz weiß weiss grau
   rouge bleu vert jaune violet rose marron noir blanc gris
   rojo azul verde amarillo naranja negro blanco
   rood blauw groen geel oranje roze bruin zwart wit grijs`.split(/\s+/),
);
const everyVariant = /^\W*(?:all|any|total|sum|parent|alle|gesamt|summe|tous|toutes|todos|todas|tutti|totaal)\b/;

/** Whether an option cell is one common colour or size, which no shop writes into the row of a parent product. */
export function isSingleValue(cell: string): boolean {
  const value = cell.replace(optionName, '');
  return colours.has(value) || size.test(value);
}

/** Whether an option cell has a word such as "all", or is a list that includes the values of all the `others`. */
export function coversValues(cell: string, others: readonly string[]): boolean {
  if (everyVariant.test(cell.replace(optionName, ''))) return true;
  const words = new Set(wordsIn(cell));
  const isListed = (other: string): boolean => other !== cell && wordsIn(other).every((word) => words.has(word));
  return /[,;|/]/.test(cell) && others.every(isListed);
}

function wordsIn(cell: string): readonly string[] {
  return cell.match(/[\p{L}\p{N}]+/gu) ?? [cell];
}
