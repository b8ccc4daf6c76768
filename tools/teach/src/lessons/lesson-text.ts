import { type Lesson, readRecording, type RecordedEvent, type Rule } from '@toystore/demo/recording';
import { timeOf, formatEvent } from '../player/event-lines.js';

const timeWidth = timeOf({ atMs: 0 }).length + 2;

export function ruleLines(rules: readonly Rule[]): readonly string[] {
  return rules.flatMap(({ name, subject, sentence, source }, offset) => [
    ...(subject === rules[offset - 1]?.subject ? [] : ['', subject]),
    `${String(offset + 1).padStart(4)}  ${sentence}`,
    `      source: ${source} · name: ${name}`,
  ]);
}

/**
 * Formats a lesson's two simulation runs, one with and one without the protocol rule that it teaches: first their
 * common beginning, then both side by side from where they diverge.
 */
export function lessonLines(
  { rule, why, leftOut, found, withoutRule, withRule }: Lesson,
  width: number,
): readonly string[] {
  const [left = [], right = []] = [withoutRule, withRule].map((text) => readRecording(text).recording?.events);
  const parting = left.findIndex((event, offset) => JSON.stringify(event) !== JSON.stringify(right[offset]));
  // The events before a lesson's first narration (`note`) event only set up the diagram.
  const opening = why === undefined ? 0 : left.findIndex(({ kind }) => kind === 'note');
  const half = Math.floor((width - timeWidth - 3) / 2);
  const row = (time: string, one: readonly string[], other: readonly string[]): readonly string[] =>
    Array.from({ length: Math.max(one.length, other.length) }, (_unused, line) =>
      `${(line === 0 ? time : '').padEnd(timeWidth)}${(one[line] ?? '').padEnd(half)} │ ${other[line] ?? ''}`.trimEnd(),
    );
  const [leftAt, rightAt] = [linesByTime(left.slice(parting), half), linesByTime(right.slice(parting), half)];
  const times = [...new Set([...leftAt.keys(), ...rightAt.keys()])].sort((one, other) => one - other);
  const about = {
    Rule: rule.sentence,
    Source: `${rule.source}; ${rule.file}`,
    Without: rule.without,
    Breaks: rule.promise,
    Why: why,
    Search: found,
    Omitted: leftOut,
  };
  return [
    ...Object.entries(about).flatMap(([label, text]) =>
      text === undefined ? [] : sideBySide(label, wrap(text, width - timeWidth, '')),
    ),
    '',
    ...sideBySide('', ['IN BOTH RUNS']),
    ...[...linesByTime(left.slice(opening, parting), width - timeWidth)].flatMap(([atMs, lines]) =>
      sideBySide(timeOf({ atMs }), lines),
    ),
    '',
    ...row('', ['WITHOUT THE RULE'], ['WITH THE RULE']),
    ...times.flatMap((atMs) => row(timeOf({ atMs }), leftAt.get(atMs) ?? [], rightAt.get(atMs) ?? [])),
  ];
}

function linesByTime(events: readonly RecordedEvent[], width: number): ReadonlyMap<number, readonly string[]> {
  const lines = new Map<number, string[]>();
  for (const event of events) lines.getOrInsert(event.atMs, []).push(...wrap(formatEvent(event), width));
  return lines;
}

function sideBySide(label: string, lines: readonly string[]): readonly string[] {
  return lines.map((line, offset) => (offset === 0 ? label : '').padEnd(timeWidth) + line);
}

function wrap(text: string, width: number, indent = '  '): readonly string[] {
  const lengthMax = width - indent.length;
  const lines = text.match(new RegExp(`\\S.{0,${lengthMax - 1}}(?=\\s|$)|\\S{${lengthMax}}`, 'g')) ?? [];
  return lines.map((line, offset) => (offset === 0 ? line : indent + line));
}
