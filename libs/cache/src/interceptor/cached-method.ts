import { defer, isObservable, mergeMap, of, type Observable } from 'rxjs';

import { currentCall, type Method } from './route-call.js';

type Handler = (...parameters: never[]) => unknown;

/** What a method returns. Its callers may rely on that, so a hit must have the same form. */
interface ResultForm {
  isPromise: boolean;
  /** Whether the result, or the value of its promise, is an observable. */
  isObservable: boolean;
}

/**
 * Returns a proxy of the method, with the same metadata, that asks the request's `RouteCall` for its result. Outside a
 * request for this route, the proxy only calls the method.
 */
export function cachedMethod<H extends Handler>(handler: H, options: object, owner: object, name: string | symbol): H {
  // The declaration gives the form if it can. Otherwise, the first call shows it.
  const isDeclaredAsync =
    Reflect.getMetadata('design:returntype', owner, name) === Promise ||
    Reflect.get(handler, Symbol.toStringTag) === 'AsyncFunction';
  const form: ResultForm = { isPromise: isDeclaredAsync, isObservable: false };
  const proxy: H = new Proxy(handler, {
    apply(target, self: object | undefined, given: readonly unknown[]): unknown {
      const call = currentCall();
      if (call?.route.options !== options) return Reflect.apply(target, self, given);
      const method: Method = (parameters) => learnForm(form, Reflect.apply(target, self, parameters));
      // Nest itself accepts any form, but a wrapper may not.
      const isWrapped =
        Reflect.get(owner, name) !== proxy || self === undefined || Object.hasOwn(Object(self) as object, name);
      const isSynchronous = !form.isPromise && !form.isObservable;
      const key = call.keyFor(given, { isWrapped, mustNotWait: isWrapped && isSynchronous });
      if (key !== undefined) return inForm(form, () => call.serve(key, method, given));
      const result = call.callDirectly(method, given);
      if (isWrapped && !form.isPromise && !form.isObservable) call.warnOfSynchronousMethod();
      return result;
    },
  });
  for (const key of Reflect.getOwnMetadataKeys(handler))
    Reflect.defineMetadata(key, Reflect.getOwnMetadata(key, handler), proxy);
  return proxy;
}

function learnForm(form: ResultForm, result: unknown): unknown {
  const learn = (value: unknown): unknown => ((form.isObservable = isObservable(value)), value);
  if (typeof (result as Partial<PromiseLike<unknown>> | undefined)?.then !== 'function') return learn(result);
  form.isPromise = true;
  return Promise.resolve(result).then(learn);
}

function inForm(form: ResultForm, serve: () => unknown): unknown {
  if (form.isPromise) return promised(form, serve);
  return form.isObservable ? defer(async () => serve()).pipe(mergeMap(observed)) : serve();
}

async function promised(form: ResultForm, serve: () => unknown): Promise<unknown> {
  const served = serve();
  const result: unknown = served instanceof Promise ? await served : served;
  return form.isObservable ? observed(result) : result;
}

function observed(result: unknown): Observable<unknown> {
  return isObservable(result) ? result : of(result);
}
