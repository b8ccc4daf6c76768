import { rename } from 'node:fs/promises';

/** Renames a CSV copy that has data which the log lacks, as after a restore. Resolves to a message for the log. */
export async function archiveCsv(
  path: string,
  cause = 'has data that the log lacks, as after a restore or a power failure',
): Promise<string> {
  const archive = path.replace(/(\.csv)?$/, `-${new Date().toISOString().replaceAll(':', '')}.csv`);
  await rename(path, archive);
  return `${path} ${cause}. It was renamed to ${archive}, and is written again.`;
}
