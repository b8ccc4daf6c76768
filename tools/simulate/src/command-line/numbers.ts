import { InvalidArgumentError } from 'commander';

export function wholeNumber(text: string): number {
  const value = Number(text);
  if (text.trim() === '' || !Number.isSafeInteger(value) || value < 0) {
    throw new InvalidArgumentError('A whole number that is not negative is needed.');
  }
  return value;
}

export function positiveNumber(text: string): number {
  const value = Number(text);
  if (!Number.isFinite(value) || value <= 0) throw new InvalidArgumentError('A number above 0 is needed.');
  return value;
}

export function countingNumbers(text: string): readonly number[] {
  const numbers = text.split(',').map(Number);
  if (numbers.some((number) => !Number.isSafeInteger(number) || number < 1)) {
    throw new InvalidArgumentError('Whole numbers from 1 are needed, with commas between them.');
  }
  return numbers;
}

export function wholeNumberFrom(min: number, max: number): (text: string) => number {
  return (text) => {
    const value = wholeNumber(text);
    if (value < min || value > max) throw new InvalidArgumentError(`A whole number from ${min} to ${max} is needed.`);
    return value;
  };
}

export function seedUpTo(max: number): (text: string) => number {
  const isSeed = (text: string): boolean =>
    text.trim() !== '' && Number.isInteger(Number(text)) && Number(text) >= 0 && Number(text) <= max;
  return (text) => {
    if (isSeed(text)) return Number(text);
    const digits = /\d[\d,_ ]*/.exec(text)?.[0].replaceAll(/\D/g, '') ?? '';
    const suggestion = isSeed(digits) ? `Did you mean ${Number(digits)}? ` : '';
    throw new InvalidArgumentError(`A seed is a whole number from 0 to ${max}. ${suggestion}Nothing was run.`);
  };
}

export const seedNumber = seedUpTo(Number.MAX_SAFE_INTEGER);
