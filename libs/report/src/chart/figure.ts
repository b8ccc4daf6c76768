/** Replaces a figure that would mislead, because it is computed from too few samples. */
export const tooFewSamples = 'too few samples';

/** A value as a report may show it. It is null if nothing was measured. */
export type Figure = number | typeof tooFewSamples | null;
