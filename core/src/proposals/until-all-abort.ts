/** A signal that aborts when the last of these does: shared work ends when no caller waits for it. */
export function untilAllAbort(
  signals: readonly AbortSignal[],
): Disposable & { readonly signal: AbortSignal } {
  const all = new AbortController();
  const observe = (): void => {
    if (signals.every(({ aborted }) => aborted)) all.abort(signals.at(-1)?.reason);
  };
  for (const signal of signals) signal.addEventListener('abort', observe);
  observe();
  return {
    signal: all.signal,
    [Symbol.dispose]() {
      for (const signal of signals) signal.removeEventListener('abort', observe);
    },
  };
}
