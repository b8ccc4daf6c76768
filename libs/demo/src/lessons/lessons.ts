import type { Lesson, Rule } from '@toystore/contracts/recording';
import type { LessonsAnswer } from '../control/lessons-answer.js';

/** Lists the safety rules and simulates a run with one disabled. The message of a rejection is shown on the page. */
export interface RuleSource {
  list(): Promise<readonly Rule[]>;
  lesson(name: string): Promise<Lesson>;
}

const answersKeptMax = 32;

/** Responds to the rules page without waiting for a search. It runs one search at a time and caches the results. */
export class Lessons {
  private readonly answers = new Map<string | undefined, LessonsAnswer>();
  private isSearching = false;

  constructor(private readonly source: RuleSource) {}

  /** @param name the rule to disable, or undefined for the list of rules */
  ask(name: string | undefined): LessonsAnswer {
    const answer = this.answers.get(name);
    // A failure is reported once, so that the next request retries the search.
    if (answer?.kind === 'failed') this.answers.delete(name);
    if (answer === undefined && !this.isSearching) void this.search(name);
    return answer ?? { kind: 'searching' };
  }

  private async search(name: string | undefined): Promise<void> {
    this.isSearching = true;
    if (this.answers.size >= answersKeptMax) this.answers.clear();
    try {
      this.answers.set(
        name,
        name === undefined
          ? { kind: 'rules', rules: await this.source.list() }
          : { kind: 'lesson', lesson: await this.source.lesson(name) },
      );
    } catch (error) {
      this.answers.set(name, { kind: 'failed', why: error instanceof Error ? error.message : String(error) });
    } finally {
      this.isSearching = false;
    }
  }
}
