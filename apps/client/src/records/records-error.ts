/** Thrown if the files in which a shopping client records its activity cannot be opened or written. */
export class RecordsError extends Error {
  override readonly name = 'RecordsError';
  readonly code = 'RECORDS_UNUSABLE';
  readonly client: string;
  readonly folder: string;
  /** Whether it is certain that the client has not ordered anything. */
  readonly definite: boolean;

  constructor({ client, folder }: { client: string; folder: string }, failure: { definite: boolean; cause: unknown }) {
    const { cause, definite } = failure;
    const reason = cause instanceof Error ? cause.message : String(cause);
    super(
      `${client} cannot write its records to ${folder}: ${reason}. ${
        definite
          ? 'It has ordered nothing. Choose another folder with --out, or disable records with --no-out.'
          : 'Every order that it sent is in its journal in that folder. Run again with the same --out to resolve those orders.'
      }`,
      { cause },
    );
    this.client = client;
    this.folder = folder;
    this.definite = definite;
  }
}
