import { findLabAccess } from '../control/lab-access.js';
import { sendCommand } from '../control/lab-control.js';
import type { LessonsResponse } from '../control/lessons-response.js';
import { serverGone } from './notices.js';

/** Fetches the example runs for the safety rule `name`, or the list of rules if `name` is undefined. Never rejects. */
export type LessonSource = (name: string | undefined) => Promise<LessonsResponse>;

export const fetchFromServer: LessonSource = (name) =>
  fetch('lessons', { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ name }) })
    .then((response) => response.json() as Promise<LessonsResponse>)
    .catch(() => ({ kind: 'failed', why: serverGone }));

const withoutLab =
  'This page needs the lab to remove a rule, but cannot reach it. Open the address that npm start prints and follow “Rules” ' +
  'there, or run in a clone of the repository: npm run simulate -- rules --watch';

/** The local process supervisor runs the simulations for lessons, because the frontend may be publicly reachable. */
export const fetchFromLab: LessonSource = async (name) => {
  const access = await findLabAccess();
  const response = access && (await sendCommand<LessonsResponse>(access, { kind: 'rules', name }));
  return response?.kind === 'done'
    ? response.body
    : { kind: 'failed', why: response?.kind === 'refused' ? response.why : withoutLab };
};
