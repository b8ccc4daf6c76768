import { setTimeout as sleep } from 'node:timers/promises';
import { request } from 'undici/index.js';
import { labCommandsPath } from '@toystore/contracts';
import { LabError, messageOf, type LabErrorCode } from '../lab-error.js';

import { shellWord } from '../hints/shell-word.js';
import { processStart } from '../supervision/process-start.js';
import { restoreLimitMs } from './control-files.js';
import type { LabCommand } from './lab-command.js';
import { isCopied, readLabFile, type LabFile } from './lab-file.js';

const responseMarginMs = 60_000;
const aliveLimitMs = 5_000;
/** The time limit for stopping the toy store. Each kind of process gets its own grace period, in sequence. */
const stopLimitMs = 60_000;
const pollMs = 50;

/**
 * Sends a command to the supervisor (the lab) of the toy store in `dataDir`. If the lab rejects it, its {@link
 * LabError} is rethrown here. A command that stops the store resolves only when all processes have exited.
 */
export async function sendCommand(dataDir: string, command: LabCommand): Promise<unknown> {
  const lab = await findLab(dataDir);
  const response = await sendTo(lab, dataDir, command);
  const stops = command.kind === 'down' || (command.kind === 'export' && command.down);
  if (lab !== undefined && stops) await untilStopped(lab, dataDir);
  return response;
}

/** Reads `lab.json`. If the folder has just been deleted or replaced, its lab needs a moment to write the file again. */
async function findLab(dataDir: string): Promise<LabFile | undefined> {
  const deadline = performance.now() + restoreLimitMs;
  for (;;) {
    const lab = readLabFile(dataDir);
    if ((lab !== undefined && !isCopied(lab, dataDir)) || performance.now() > deadline) return lab;
    await sleep(pollMs);
  }
}

/** Waits until the toy store has stopped. Its supervisor removes `lab.json` when all processes have exited. */
async function untilStopped(lab: LabFile, dataDir: string): Promise<void> {
  const deadline = performance.now() + stopLimitMs;
  while (readLabFile(dataDir)?.token === lab.token && processStart(lab.pid) !== undefined) {
    if (performance.now() > deadline)
      throw new LabError(
        'no-answer',
        `The store on ${dataDir} is still being stopped after ${stopLimitMs / 1000} s (lab pid ${lab.pid}). Wait before you copy or start it.`,
        { definite: false },
      );
    await sleep(pollMs);
  }
}

async function sendTo(lab: LabFile | undefined, dataDir: string, command: LabCommand): Promise<unknown> {
  if (lab === undefined)
    throw new LabError(
      'no-store',
      `No store is running on ${dataDir}. Start one: npm start -- --data-dir ${shellWord(dataDir)}. The lab does not manage processes that you start yourself: watch them on the frontend's page /lab, and stop them where you started them.`,
    );
  if (isCopied(lab, dataDir))
    throw new LabError(
      'no-store',
      `No store is running on ${dataDir}: it is a copy of the folder of the store at ${lab.storeUrl}, which was not affected. To start the copy: npm start -- --data-dir ${shellWord(dataDir)}`,
    );
  try {
    return await post(lab, command, responseMarginMs + (command.kind === 'verify' ? command.restWaitMs : 0));
  } catch (error) {
    if (error instanceof LabError) throw error;
    throw new LabError(
      'no-store',
      `No store is running on ${dataDir}: its lab (pid ${lab.pid}) does not respond (${messageOf(error)}). Start one: npm start -- --data-dir ${shellWord(dataDir)}`,
      {
        definite: isConnectionRefused(error),
        cause: error,
      },
    );
  }
}

/** Whether the supervisor that wrote `lab.json` still runs. One that is too busy to respond counts as running. */
export async function isLabAlive(lab: LabFile): Promise<boolean> {
  // Another program may have reused the lab's pid and port. Without this check, such a program would be mistaken for a
  // busy lab if it does not respond.
  if (lab.processStart !== undefined && processStart(lab.pid) !== lab.processStart) return false;
  try {
    await post(lab, { kind: 'status' }, aliveLimitMs);
    return true;
  } catch (error) {
    if (error instanceof LabError) return error.code !== 'no-store';
    return !isConnectionRefused(error);
  }
}

async function post(lab: LabFile, command: LabCommand, limitMs: number): Promise<unknown> {
  const { statusCode, body } = await request(`${lab.controlUrl}${labCommandsPath}`, {
    method: 'POST',
    headers: { authorization: `Bearer ${lab.token}`, 'content-type': 'application/json' },
    body: JSON.stringify(command),
    headersTimeout: limitMs,
    bodyTimeout: limitMs,
    reset: true,
  });
  const response = (await body.json()) as { error?: { code: LabErrorCode; message: string } };
  if (statusCode === 200) return response;
  // Another program may have reused the port of a lab that has exited.
  if (statusCode === 401 || response.error === undefined)
    throw new LabError(
      'no-store',
      `Another program responds at ${lab.controlUrl}; the lab (pid ${lab.pid}) is no longer running.`,
    );
  throw new LabError(response.error.code, response.error.message, { definite: false });
}

function isConnectionRefused(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'ECONNREFUSED';
}
