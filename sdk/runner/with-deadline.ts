import { inspect } from 'node:util';
import type { Clock } from '../../runtime/process/clock.js';

/** Rejects after `ms` or when `parent` aborts, even if `work` ignores its signal, which aborts at the same time. */
export async function withDeadline<T>(
  clock: Clock,
  { ms, what, parent }: { readonly ms: number; readonly what: string; readonly parent?: AbortSignal },
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  parent?.throwIfAborted();
  const [controller, { promise: aborted, reject }] = [new AbortController(), Promise.withResolvers<never>()];
  const abort = (reason: unknown) => {
    reject(reason);
    controller.abort(reason);
  };
  const followParent = () => abort(parent!.reason);
  const timer = clock.after(ms, () => abort(new Error(`${what} did not finish within ${ms / 1_000} s`)));
  parent?.addEventListener('abort', followParent);
  try {
    return await Promise.race([aborted, work(controller.signal)]);
  } finally {
    timer.cancel();
    parent?.removeEventListener('abort', followParent);
  }
}

/** An extension's code can throw anything. */
export function toError(thrown: unknown): Error {
  // Node reports a host whose addresses all refuse the connection with an empty message.
  if (thrown instanceof AggregateError && thrown.message === '') return toError(thrown.errors[0]);
  if (typeof (thrown as Error | undefined)?.message === 'string') return thrown as Error;
  return new Error(typeof thrown === 'string' ? thrown : inspect(thrown, { breakLength: Number.POSITIVE_INFINITY }));
}
