import { unreachableError } from './api-error.js';

const RETRY_DELAYS_MS = [50, 150, 400, 800];

export interface Fetched {
  readonly response: Response;
  /** Whether an earlier attempt failed, which the server may have carried out. */
  readonly wasRepeated: boolean;
}

/**
 * Chrome fails all pending requests, even to the loopback address, whenever a network interface changes, as it does
 * when a container starts on the same machine. Throws ApiError, or the signal's reason.
 */
export async function fetchWithRetry(path: string, init: RequestInit, isRepeatable: boolean): Promise<Fetched> {
  for (let retries = 0; ; retries++) {
    try {
      return { response: await fetch(path, init), wasRepeated: retries > 0 };
    } catch {
      init.signal?.throwIfAborted();
      const delayMs = RETRY_DELAYS_MS[retries];
      if (!isRepeatable || delayMs === undefined) throw unreachableError();
      await new Promise((resolve) => setTimeout(resolve, delayMs));
    }
  }
}
