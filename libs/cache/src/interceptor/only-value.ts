import {
  materialize,
  ReplaySubject,
  take,
  takeWhile,
  type Observable,
  type ObservableNotification,
  type Subscription,
} from 'rxjs';

/** The most values that are kept for the interceptors, which cannot end an observable before they have subscribed. */
const earlyValuesMax = 10_000;

/** Stands for an observable that has emitted too many values immediately. It may be endless, so it was unsubscribed. */
export const overflow = Symbol('overflow');

/**
 * Resolves with the value if the observable completes immediately after one. Interceptors may depend on the timing
 * of any other, or end it early, so this function then resolves with an observable that continues it from its start, or
 * with {@link overflow}.
 *
 * @param request - Closed when the request ends, which unsubscribes from `source`.
 */
export async function onlyValueOf(source: Observable<unknown>, request: Subscription): Promise<unknown> {
  const replay = new ReplaySubject<unknown>();
  const seen: ObservableNotification<unknown>[] = [];
  let [count, isEarly] = [0, true];
  await new Promise<void>((resolve) => {
    replay.pipe(materialize(), take(2)).subscribe((each) => (seen.push(each), resolve()));
    request.add(source.pipe(takeWhile(() => !isEarly || ++count <= earlyValuesMax)).subscribe(replay));
    request.add(() => replay.complete());
  });
  isEarly = false;
  if (count > earlyValuesMax) return overflow;
  const [first, second] = seen;
  if (first?.kind === 'E') throw first.error;
  return first?.kind === 'N' && second?.kind === 'C' ? first.value : replay.asObservable();
}
