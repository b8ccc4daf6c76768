/**
 * Whether an error is one of this project's own, recognized by the properties `code` and `definite`. Their messages
 * explain the problem and its fix, so a stack trace would only distract.
 */
export function isSelfExplaining(error: unknown): error is Error {
  return error instanceof Error && 'definite' in error && 'code' in error;
}
