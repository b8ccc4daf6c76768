/** The parts of `process` that identify the user. Windows has no ids. */
type RunningProcess = Pick<NodeJS.Process, 'env' | 'getuid' | 'getgroups'>;

const deniedCodes: ReadonlySet<string | undefined> = new Set(['EACCES', 'EPERM', 'EROFS']);

/**
 * Appends the remedy to `message` if the process runs in the image and `cause` is a denied file access. An operator
 * cannot otherwise see which user the container runs as.
 *
 * @internal
 */
export function withVolumeAdvice(
  message: string,
  cause: unknown,
  running: RunningProcess = process,
  needed: 'readable' | 'writable' = 'writable',
): string {
  const isDenied = deniedCodes.has((cause as NodeJS.ErrnoException | undefined)?.code);
  const userId = running.getuid?.();
  if (!isDenied || userId === undefined || running.env['TOYSTORE_IMAGE'] === undefined) return message;
  const remedy = running.getgroups?.().includes(0)
    ? `This container runs as user id ${userId} in group 0, so the volume and its files must be ${needed} for that user or group.`
    : `This container runs as user id ${userId} outside group 0, which can write to a new volume. Run it as ${userId}:0, or make the volume and its files ${needed} for that user.`;
  return `${message.replace(/\.?$/, '.')} ${remedy}`;
}
