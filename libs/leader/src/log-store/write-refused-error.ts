/** An append that certainly wrote nothing. An earlier attempt whose outcome was unknown may still have written. */
export class WriteRefusedError extends Error {
  override readonly name = 'WriteRefusedError';
  readonly code = 'WRITE_REFUSED';
  readonly definite = true;

  constructor(cause: Error) {
    super(cause.message, { cause });
  }
}
