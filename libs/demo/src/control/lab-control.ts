import type { Breakage, LabProcess, LabView, TrafficSettings } from '@toystore/contracts';

/** The commands that the page can apply to a process. */
export const processCommands = ['kill', 'pause', 'resume', 'start'] as const;
export type ProcessCommand = (typeof processCommands)[number];

/** How to reach the lab that supervises the store on this machine. */
export interface LabAccess {
  readonly url: string;
  readonly token: string;
}

const accessForm = /^#lab=(\d{1,5}),([\w-]{16,128})$/;
/** The timeout of a lab command. It is long, because the lab responds to `kill` only when the process has exited. */
const timeoutMs = 15_000;
/** These commands get a longer timeout, because the lab responds to them only when the processes have started. */
const startingCommands: readonly unknown[] = ['start', 'mend'];
const startTimeoutMs = 60_000;

/** Parses a fragment `#lab=<port>,<token>`. The host is always loopback, so a link cannot point the page elsewhere. */
export function parseLabAccess(fragment: string): LabAccess | undefined {
  const [, port, token] = accessForm.exec(fragment) ?? [];
  return port === undefined || token === undefined ? undefined : { url: `http://127.0.0.1:${port}/commands`, token };
}

export const commandsFor: Readonly<Record<LabProcess['state'], readonly ProcessCommand[]>> = {
  running: ['kill', 'pause'],
  paused: ['resume', 'kill'],
  dead: ['start'],
};

/** Whether the lab (the local process supervisor) responds at the address and accepts the token. */
export async function isLab(access: LabAccess): Promise<boolean> {
  return (await post(access, { kind: 'status' }))?.status === 200;
}

/** Requests that the lab (the local process supervisor) kill, pause, resume or start a process. Never rejects. */
export function command(access: LabAccess, kind: ProcessCommand, name: string): Promise<LabResponse<{ pid: number }>> {
  return sendCommand(access, kind === 'kill' ? { kind, name, signal: 'KILL' } : { kind, name });
}

/** Fetches from the lab (the local process supervisor) the faults that can be injected into this store. */
export async function fetchBreakages(access: LabAccess): Promise<readonly Breakage[]> {
  const response = await sendCommand<{ readonly breakages: readonly Breakage[] }>(access, { kind: 'suggestions' });
  return response.kind === 'done' ? response.body.breakages : [];
}

/** Fetches the process supervisor's status. If `settings` is given, first starts or stops the simulated shoppers. */
export function fetchLabView(access: LabAccess, settings?: TrafficSettings | 'stop'): Promise<LabResponse<LabView>> {
  return sendCommand(access, settings === undefined ? { kind: 'watch' } : { kind: 'traffic', wish: settings });
}

export type LabResponse<T> =
  | { readonly kind: 'done'; readonly body: T }
  /** The lab (the local process supervisor) rejected the command and changed nothing. */
  | { readonly kind: 'refused'; readonly why: string }
  /** The lab (the local process supervisor) does not respond, or has been restarted with another token. */
  | { readonly kind: 'unanswered' };

/** Sends a command to the lab (the local process supervisor) and classifies the response. Never rejects. */
export async function sendCommand<T>(
  access: LabAccess,
  order: object,
  limitMs = timeoutOf(order),
): Promise<LabResponse<T>> {
  const response = await post(access, order, limitMs);
  const body = await (response?.json() as Promise<T & { readonly error?: { readonly message: string } }>)?.catch(
    () => undefined,
  );
  if (response?.status === 409 && body?.error) return { kind: 'refused', why: body.error.message };
  return response?.status === 200 && body !== undefined ? { kind: 'done', body } : { kind: 'unanswered' };
}

function timeoutOf(order: object): number {
  return 'kind' in order && startingCommands.includes(order.kind) ? startTimeoutMs : timeoutMs;
}

/** Posts to the lab (the local process supervisor). Resolves to undefined if it does not respond. */
async function post({ url, token }: LabAccess, body: object, limitMs = timeoutMs): Promise<Response | undefined> {
  return fetch(url, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(limitMs),
  }).catch(() => undefined);
}

const done: Readonly<Record<ProcessCommand, string>> = {
  kill: 'was killed (SIGKILL)',
  pause: 'was paused (SIGSTOP)',
  resume: 'was resumed (SIGCONT)',
  start: 'was started',
};

export function describeCommandResult(
  kind: ProcessCommand,
  name: string,
  response: LabResponse<{ pid: number }>,
): string {
  switch (response.kind) {
    case 'done':
      return `You: ${name} (pid ${response.body.pid}) ${done[kind]}.`;
    case 'refused':
      return `Could not ${kind} ${name}: ${response.why}`;
    case 'unanswered':
      return `The command to ${kind} ${name} was not confirmed: the lab is unreachable or has not authorized this page. Open the address that the lab printed when it started.`;
  }
}

/** Formats the lab's response to a user's action as a line of text. `title` names the action. */
export function describeActionResult(title: string, response: LabResponse<{ readonly name?: string }>): string {
  switch (response.kind) {
    case 'done':
      return response.body.name === undefined ? `You: ${title}.` : `You: ${title}: ${response.body.name}.`;
    case 'refused':
      return `“${title}” failed: ${response.why}`;
    case 'unanswered':
      return `“${title}” was not confirmed: the lab is unreachable or has not authorized this page. Open the address that the lab printed when it started.`;
  }
}
