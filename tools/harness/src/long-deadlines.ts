interface Transport {
  request(call: { readonly deadlineMs: number }): unknown;
}

/**
 * Gives each call of a transport class a minute, so that a stall cannot make a test's own server look silent.
 * Returns a function that restores the callers' deadlines.
 */
export function lengthenDeadlines({ prototype }: { readonly prototype: Transport }): () => void {
  const { request } = prototype;
  prototype.request = function (call) {
    return request.call(this, { ...call, deadlineMs: 60_000 });
  };
  return () => void (prototype.request = request);
}
