import type { Lesson, Rule } from '../recording/index.js';
import type { LessonsResponse } from '../control/lessons-response.js';

/**
 * Lists the safety rules and simulates a run with one disabled. If a method rejects, the page shows the error message.
 */
export interface RuleSource {
  list(): Promise<readonly Rule[]>;
  lesson(name: string): Promise<Lesson>;
}

const cachedResponsesMax = 32;

/**
 * Searches in the background for simulated runs that show why a safety rule is needed, while the page polls. It runs
 * one search at a time and caches the results.
 */
export class Lessons {
  private readonly responses = new Map<string | undefined, LessonsResponse>();
  private isSearching = false;

  constructor(private readonly source: RuleSource) {}

  /** @param name the rule to disable, or undefined for the list of rules */
  ask(name: string | undefined): LessonsResponse {
    const response = this.responses.get(name);
    // Remove a failed search from the cached results as it is reported, so that the next request searches again.
    if (response?.kind === 'failed') this.responses.delete(name);
    if (response === undefined && !this.isSearching) void this.search(name);
    return response ?? { kind: 'searching' };
  }

  private async search(name: string | undefined): Promise<void> {
    this.isSearching = true;
    if (this.responses.size >= cachedResponsesMax) this.responses.clear();
    try {
      this.responses.set(
        name,
        name === undefined
          ? { kind: 'rules', rules: await this.source.list() }
          : { kind: 'lesson', lesson: await this.source.lesson(name) },
      );
    } catch (error) {
      this.responses.set(name, { kind: 'failed', why: error instanceof Error ? error.message : String(error) });
    } finally {
      this.isSearching = false;
    }
  }
}
