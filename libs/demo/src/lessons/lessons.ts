import type { Lesson, Rule } from '@toystore/contracts/recording';
import type { LessonsAnswer } from '../control/lessons-answer.js';

/** Whoever can take rules out. The message of a rejection is shown on the page. */
export interface RuleSource {
  list(): Promise<readonly Rule[]>;
  lesson(name: string): Promise<Lesson>;
}

const answersKeptMax = 32;

/** Answers the page of rules at once. Runs one search at a time, and keeps what was found. */
export class Lessons {
  private readonly answers = new Map<string | undefined, LessonsAnswer>();
  private isSearching = false;

  constructor(private readonly source: RuleSource) {}

  /** @param name undefined: the list of rules */
  ask(name: string | undefined): LessonsAnswer {
    const answer = this.answers.get(name);
    // A failure is told once: asking again tries again.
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
