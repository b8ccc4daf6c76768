import type { Lesson, Rule } from '@toystore/contracts/recording';

/** A response to the rules page. A search can outlast a request, so the page polls until it has finished. */
export type LessonsResponse =
  | { readonly kind: 'rules'; readonly rules: readonly Rule[] }
  | { readonly kind: 'lesson'; readonly lesson: Lesson }
  | { readonly kind: 'searching' }
  | { readonly kind: 'failed'; readonly why: string };
