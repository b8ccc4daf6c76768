import type { Lesson, Rule } from '@toystore/contracts/recording';

/** What the page of rules is told. A search may take longer than a request, so the page asks until it has ended. */
export type LessonsAnswer =
  | { readonly kind: 'rules'; readonly rules: readonly Rule[] }
  | { readonly kind: 'lesson'; readonly lesson: Lesson }
  | { readonly kind: 'searching' }
  | { readonly kind: 'failed'; readonly why: string };
