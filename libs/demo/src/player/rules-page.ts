import type { Lesson, Rule } from '../recording/index.js';
import type { LessonsResponse } from '../control/lessons-response.js';
import { byId, element, showText } from '../picture/page-elements.js';
import { readRecording } from '../recording/index.js';
import type { LessonSource } from './lesson-source.js';
import { showNotice } from './notices.js';
import type { Player } from './player.js';

const pollMs = 200;

/** Shows the protocol's safety rules or, with `#rule=<name>`, a simulated run in which that rule is disabled. */
export class RulesPage {
  private rules: readonly Rule[] = [];
  private chosen: Rule | undefined;
  /** Counts navigations, so that a simulation result that arrives after the user has moved on is ignored. */
  private visit = 0;

  constructor(
    private readonly player: Player,
    private readonly source: LessonSource,
  ) {}

  async start(): Promise<void> {
    byId('rules').hidden = false;
    showNotice('plain', ['Reading the rules…']);
    const response = await this.poll(undefined);
    if (response?.kind !== 'rules') return;
    this.rules = response.rules;
    listRules(this.rules);
    addEventListener('hashchange', () => void this.followAddress());
    await this.followAddress();
  }

  private async followAddress(): Promise<void> {
    const name = new URLSearchParams(location.hash.slice(1)).get('rule');
    const [before, rule] = [this.chosen, this.rules.find((each) => each.name === name)];
    this.chosen = rule;
    this.visit += 1;
    this.player.close();
    for (const id of ['rules', 'subjects']) byId(id).hidden = rule !== undefined;
    byId('lesson').hidden = rule === undefined;
    showText(byId('found'), '');
    document.title = `${rule?.sentence ?? 'Rules'} · Toy Store lab`;
    if (rule === undefined) {
      showNotice('warn', name === null ? [] : [`There is no rule “${name}” here. Choose one of these.`]);
      if (before && name === null) byId('subjects').querySelectorAll('a')[this.rules.indexOf(before)]?.focus();
      return;
    }
    this.introduce(rule);
    showNotice('plain', ['Searching for the shortest schedule that breaks without this rule…']);
    const response = await this.poll(rule.name);
    if (response?.kind === 'lesson') this.play(response.lesson);
  }

  private introduce(rule: Rule): void {
    const number = this.rules.indexOf(rule) + 1;
    showText(byId('rule-place'), `${rule.subject} · rule ${number} of ${this.rules.length}`);
    for (const field of ['sentence', 'without', 'promise', 'file'] as const)
      showText(byId(`rule-${field}`), rule[field]);
    showText(byId('rule-source'), sourceOf(rule));
    showText(byId('rule-why'), '');
    const [next, link] = [this.rules[number], byId<HTMLAnchorElement>('next-rule')];
    link.hidden = next === undefined;
    if (next) link.href = addressOf(next);
    scrollTo(0, 0);
    byId('rule-sentence').focus();
  }

  private play({ why = '', leftOut = '', found, withoutRule, withRule }: Lesson): void {
    showText(byId('rule-why'), why);
    showText(byId('found'), found);
    showText(byId('left-out'), leftOut);
    const read = [
      { heading: 'Without the rule', ...readRecording(withoutRule) },
      { heading: 'With the rule', ...readRecording(withRule) },
    ];
    showNotice(
      'warn',
      read.flatMap(({ heading, problems }) => problems.map((problem) => `${heading}: ${problem}`)),
    );
    this.player.open(read.flatMap(({ heading, recording }) => (recording ? [{ heading, recording }] : [])));
  }

  /** Polls until the simulator has finished its search. Resolves to undefined if the user has navigated elsewhere. */
  private async poll(name: string | undefined): Promise<LessonsResponse | undefined> {
    for (const { visit } = this; visit === this.visit; await new Promise((resolve) => setTimeout(resolve, pollMs))) {
      const response = await this.source(name);
      if (response.kind === 'searching' || visit !== this.visit) continue;
      if (response.kind === 'failed') showNotice('bad', [response.why]);
      return response;
    }
    return undefined;
  }
}

function listRules(rules: readonly Rule[]): void {
  const lists = new Map(rules.map(({ subject }) => [subject, element('ol', 'rule-list')]));
  rules.forEach((rule, offset) => {
    const link = element(
      'a',
      'panel',
      element('strong', '', `${offset + 1}. ${rule.sentence}`),
      element('span', 'hint', sourceOf(rule)),
    );
    link.href = addressOf(rule);
    lists.get(rule.subject)?.append(element('li', '', link));
  });
  byId('subjects').replaceChildren(...[...lists].flatMap(([subject, list]) => [element('h2', '', subject), list]));
}

/** Formats the citation of the paper or page that states a rule, with a Markdown anchor converted to its heading. */
function sourceOf({ source }: Rule): string {
  return source.replace(/\.md#([\w-]+)/, (_all, anchor: string) => `.md, “${anchor.replaceAll('-', ' ')}”`);
}

function addressOf({ name }: Rule): string {
  return `#${new URLSearchParams({ rule: name })}`;
}
