/** Returns a toy list with the toys `block-0`, `block-1` and so on. Each has a stock of 5. */
export function longToyList(count: number): string {
  return `name,quantity,price\n${Array.from({ length: count }, (_, offset) => `block-${offset},5,2.50\n`).join('')}`;
}
