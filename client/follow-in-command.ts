/** The informer as commands use it: it continues across a restart of the server, but does not wait forever. */
import { type Clock, ForegroundClock } from '../runtime/process/clock.js';
import { StatusError } from '../schemas/errors.js';
import { commandError } from './cluster-client.js';
import type { ApiTransport } from './transport/api-transport.js';
import { type Collection, type Follower, followCollection } from './transport/follow-collection.js';

/** How long the server may be unreachable. A restart or a failover takes less. */
export const OUTAGE_MS_MAX = 60_000;
/** A user is waiting. */
const RETRY_MAX_MS = 2_000;
const FINAL_CODES = [400, 401, 403, 405];

interface CommandFollower extends Pick<Follower, 'listener' | 'onVersion' | 'onError' | 'listed'> {
  readonly outageMsMax?: number;
}

/**
 * Resolves when `signal` aborts. Rejects, as ClusterClient does, if the first list fails, the server refuses the watch
 * or an outage lasts too long. Also rejects with what the listener throws.
 */
export function followInCommand(
  requests: ApiTransport,
  collection: Collection,
  { listener, onVersion, onError, listed, outageMsMax = OUTAGE_MS_MAX }: CommandFollower,
  signal: AbortSignal = new AbortController().signal,
  clock: Clock = new ForegroundClock(),
): Promise<void> {
  const failed = new AbortController();
  const stopped = AbortSignal.any([signal, failed.signal]);
  const fail = (error: unknown): void => failed.abort(commandError(error));
  let outageStartMs: number | undefined;
  const follower: Follower = {
    listed,
    retryMaxMs: RETRY_MAX_MS,
    listener(...change) {
      try {
        if (!stopped.aborted) listener(...change);
      } catch (error) {
        fail(error);
      }
    },
    onVersion(version) {
      outageStartMs = undefined;
      onVersion?.(version);
    },
    onError(error) {
      onError?.(error);
      outageStartMs ??= clock.monotonic();
      const isFinal = error instanceof StatusError && FINAL_CODES.includes(error.code);
      if (isFinal || clock.monotonic() - outageStartMs > outageMsMax) fail(error);
    },
  };
  return new Promise((resolve, reject) => {
    if (signal.aborted) return resolve();
    stopped.addEventListener('abort', () => (signal.aborted ? resolve() : reject(stopped.reason as Error)));
    followCollection(requests, clock, collection, follower, stopped).catch(fail);
  });
}
