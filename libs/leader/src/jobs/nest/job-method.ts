import { markMethod } from '../../nest/decorators/method-marks.js';
import type { JobRun } from '../job-views.js';

/**
 * The signature of a job's method. If it returns a promise, the attempt lasts until that settles. If it returns an
 * Observable, also through a promise, the attempt subscribes to it and lasts until it completes. That counts as using
 * the signal, whose abort ends the subscription.
 */
export type JobMethod = (run: JobRun) => unknown;

/** A method decorator whose type makes a method with incompatible parameters a compile error. */
export type JobDecorator = <M extends JobMethod>(
  target: object,
  property: string | symbol,
  descriptor: TypedPropertyDescriptor<M>,
) => void;

/** Like `JobDecorator`, for a method that takes a `JobRun` with any payload. */
export type HandlerDecorator = <M extends (run: JobRun & { id: string; data: never }) => unknown>(
  target: object,
  property: string | symbol,
  descriptor: TypedPropertyDescriptor<M>,
) => void;

/** What `markJob` adds to the arguments of a job's decorator. */
export interface JobMark {
  readonly hasSeveralParameters: boolean;
}

/** Matches a function's source up to the start of a second parameter, if the first one is a plain name. */
const secondParameter = /^[\s\w$*]*\(\s*[\w$]+\s*(?:=[\s\w$.]+)?,\s*[\w$.[{]/;

/** Like `markMethod`, and also notes whether the method declares more parameters than a job receives. */
export function markJob(key: symbol, value: object): MethodDecorator {
  return (prototype, name, descriptor) => {
    // Until all decorators are applied, the prototype has the method as it was written, even if one of them wraps it.
    const method = Reflect.get(prototype, name) as () => unknown;
    const types = Reflect.getOwnMetadata('design:paramtypes', prototype, name) as readonly unknown[] | undefined;
    // `Function.length` omits default and rest parameters, and only TypeScript emits the types.
    const hasSeveralParameters = (types ?? method).length > 1 || secondParameter.test(String(method));
    markMethod(key, { ...value, hasSeveralParameters } satisfies JobMark)(prototype, name, descriptor);
  };
}

export function signatureProblem({ hasSeveralParameters }: Partial<JobMark>): string | undefined {
  if (hasSeveralParameters !== true) return undefined;
  return 'declares more than one parameter, but a job receives only its run: replace (fence, signal, run) with (run), and use run.fence and run.signal';
}
