import type { CallHandler } from '@nestjs/common';
import { defer, isObservable, lastValueFrom, mergeMap, of, type Observable } from 'rxjs';

import { currentScope } from '../serving/call-context.js';
import { handlerOf } from './path-key.js';
import { isThenable, HandlerCall, intercepted, type CallingRequest } from './unwrapped-handler.js';

/** What a method returns. Its wrappers may rely on that, so a hit must have the same form. */
interface ResultForm {
  isPromise: boolean;
  /** Whether the result, or the value of its promise, is an observable. */
  isObservable: boolean;
}

/** What the cache does at the wrapper, and its two ways to handle a call that has passed the wrapper. */
interface WrappedRoute {
  reachedWrapper(): void;
  serve(method: CallHandler): Observable<unknown>;
  /** `problem` is undefined if later calls can be served. */
  bypass(problem: string | undefined): void;
}

const forms = new WeakMap<object, ResultForm>();
const observers = new WeakSet<object>();

/** One request for a route with a wrapping decorator. The lookup happens when the wrapper calls the method. */
export class WrappedCall extends HandlerCall {
  /** The arguments that Nest has passed to the wrapper. */
  private parameters: readonly unknown[] | undefined;
  private wasInvoked = false;

  constructor(
    request: CallingRequest,
    private readonly cache: WrappedRoute,
  ) {
    super(request);
  }

  reachedWrapper(parameters: readonly unknown[]): void {
    if (this.parameters !== undefined) return;
    this.parameters = parameters;
    this.cache.reachedWrapper();
  }

  override invoke(method: () => unknown, parameters: readonly unknown[]): unknown {
    // A wrapper that retries wants a new result.
    if (this.wasInvoked) return method();
    this.wasInvoked = true;
    // The key describes only the request. Other arguments come from the wrapper, or from another request in its queue.
    if (parameters.some((each, offset) => !Object.is(each, (this.parameters ?? parameters)[offset]))) {
      this.cache.bypass("changes the method's arguments, which are not part of the key. Use a pipe for that");
      return method();
    }
    const form = formOf(this.route);
    return form.isPromise || form.isObservable ? this.serve(method, form) : this.learn(method(), form);
  }

  private serve(method: () => unknown, form: ResultForm): unknown {
    const flatten = (result: unknown): Observable<unknown> => {
      if (form.isPromise) form.isObservable = isObservable(result);
      return isObservable(result) ? result : of(result);
    };
    const served = defer(() => this.cache.serve({ handle: () => defer(async () => method()).pipe(mergeMap(flatten)) }));
    return form.isPromise ? lastValueFrom(served).then((value) => (form.isObservable ? of(value) : value)) : served;
  }

  private learn(result: unknown, form: ResultForm): unknown {
    form.isPromise = isThenable(result);
    form.isObservable = isObservable(result);
    const isSynchronous = !form.isPromise && !form.isObservable;
    this.cache.bypass(isSynchronous ? 'may not expect a promise from the method. Declare the method async' : undefined);
    return result;
  }
}

/** Returns a proxy of a method's outermost wrapper that records its arguments, or the wrapper if it is such a proxy. */
export function observingArguments<H extends (...parameters: never[]) => unknown>(wrapper: H): H {
  if (observers.has(wrapper)) return wrapper;
  const observer = intercepted(wrapper, (method, parameters) => {
    currentScope((scope) => scope instanceof WrappedCall)?.reachedWrapper(parameters);
    return method();
  });
  observers.add(observer);
  return observer;
}

/** The declaration gives the form if it can. Otherwise, the first call shows it. */
function formOf(route: object): ResultForm {
  let form = forms.get(route);
  if (form !== undefined) return form;
  const { decorated = {}, controller, methodName = '' } = handlerOf(route) ?? {};
  const { prototype = {} } = Object(controller) as { readonly prototype?: object };
  const declared: unknown = Reflect.getMetadata('design:returntype', prototype, methodName);
  const isPromise = declared === Promise || Reflect.get(decorated, Symbol.toStringTag) === 'AsyncFunction';
  forms.set(route, (form = { isPromise, isObservable: false }));
  return form;
}
