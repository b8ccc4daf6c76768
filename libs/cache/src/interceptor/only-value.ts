import { materialize, ReplaySubject, type Observable, type ObservableNotification, type Subscription } from 'rxjs';

/**
 * Resolves with the value of an observable that emits one and completes at once. Interceptors may depend on the timing
 * of any other, or end it early, so this function then resolves with an observable that continues it from its start.
 *
 * @param request - Closed when the request ends, which unsubscribes from `source`.
 */
export async function onlyValueOf(source: Observable<unknown>, request: Subscription): Promise<unknown> {
  const replay = new ReplaySubject<unknown>();
  const seen: ObservableNotification<unknown>[] = [];
  await new Promise<void>((resolve) => {
    replay.pipe(materialize()).subscribe((each) => (seen.push(each), resolve()));
    request.add(source.subscribe(replay));
    request.add(() => replay.complete());
  });
  const [first, second] = seen;
  if (first?.kind === 'E') throw first.error;
  return first?.kind === 'N' && second?.kind === 'C' ? first.value : replay.asObservable();
}
