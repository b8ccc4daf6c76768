import type { Lesson, Rule } from '../recording/index.js';

/**
 * A response to the page that demonstrates the protocol's safety rules. The search for a simulated run that fails
 * without a rule can outlast a request, so the page polls until the search has finished.
 */
export type LessonsResponse =
  | { readonly kind: 'rules'; readonly rules: readonly Rule[] }
  | { readonly kind: 'lesson'; readonly lesson: Lesson }
  | { readonly kind: 'searching' }
  | { readonly kind: 'failed'; readonly why: string };
