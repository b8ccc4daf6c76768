/** Formats a count with the singular or plural noun, as in `1 order` and `2 orders`. */
export function counted(count: number, noun: string, plural: string = `${noun}s`): string {
  return `${count} ${count === 1 ? noun : plural}`;
}
