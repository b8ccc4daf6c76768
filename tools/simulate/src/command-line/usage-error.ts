/** The command line is invalid. The tool exits with code 2. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}
