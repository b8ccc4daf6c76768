import { toyListReadingLines } from '@toystore/contracts';
import type { InvalidList } from './toys-csv.js';

/**
 * Explains why a list cannot be used: each problem with the options that resolve it, then how the list was read.
 *
 * @param howToPass tells the user where the options go
 */
export function problemLines({ problems, reading }: InvalidList, howToPass: string): readonly string[] {
  const offered = new Set<string>();
  const lines = problems.flatMap(({ where, wanted, choices = [], advice }, offset) => {
    // Many rows often have the same problem, so each set of choices is listed only once.
    const key = choices.map(({ options }) => options).join('\n');
    const fresh = offered.has(key) ? [] : choices;
    if (fresh.length > 0) offered.add(key);
    return [
      `  ${where}: it must be ${wanted}`,
      ...(advice && problems.findIndex((each) => each.advice === advice) === offset ? [`    ${advice}`] : []),
      ...fresh.map(({ options, effect }) => `      ${options}   (${effect})`),
    ];
  });
  return [
    ...lines,
    ...(offered.size > 0 || problems.some(({ wanted }) => /COLUMN|--encoding/.test(wanted)) ? [howToPass] : []),
    ...(reading === undefined ? [] : toyListReadingLines(reading)),
  ];
}
