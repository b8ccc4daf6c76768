import { findLabAccess } from '../control/lab-access.js';
import { ask } from '../control/lab-control.js';
import type { LessonsAnswer } from '../control/lessons-answer.js';
import { serverGone } from './notices.js';

/** Requests the lesson for a rule, or the list of rules if `name` is undefined. Never rejects. */
export type LessonSource = (name: string | undefined) => Promise<LessonsAnswer>;

export const askServer: LessonSource = (name) =>
  fetch('lessons', { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ name }) })
    .then((answer) => answer.json() as Promise<LessonsAnswer>)
    .catch(() => ({ kind: 'failed', why: serverGone }));

const withoutLab =
  'This page needs the lab to remove a rule, but cannot reach it. Open the address that npm start prints and follow “Rules” ' +
  'there, or run in a clone of the repository: npm run simulate -- rules --watch';

/** Searches run in the lab and not in the frontend, because the frontend may be publicly reachable. */
export const askLab: LessonSource = async (name) => {
  const access = await findLabAccess();
  const answer = access && (await ask<LessonsAnswer>(access, { kind: 'rules', name }));
  return answer?.kind === 'done'
    ? answer.body
    : { kind: 'failed', why: answer?.kind === 'refused' ? answer.why : withoutLab };
};
