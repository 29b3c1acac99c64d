/** Loads the response of a GET, once or repeatedly. */
import { connection } from '../api/connection.js';
import { request } from '../api/request.js';
import { isTemporary, type Live, type Publisher, reload, toApiError, useLive } from './live.js';

const RETRY_MS = 3_000;

/** Publishes the result of `load` now, after each reconnect and, while the tab is visible, every `everyMs`. */
export function poll<T>({ publish, fail, signal }: Publisher<T>, load: () => Promise<T>, everyMs?: number): void {
  let timer: number | undefined;
  let attempts = 0;
  const run = async (): Promise<void> => {
    clearTimeout(timer);
    const attempt = ++attempts;
    let delayMs = everyMs;
    try {
      if (attempt === 1 || everyMs === undefined || !document.hidden) {
        const data = await load();
        if (attempt === attempts) publish(data);
      }
    } catch (error) {
      if (attempt === attempts) fail(error);
      if (isTemporary(toApiError(error))) delayMs ??= RETRY_MS;
    }
    if (attempt === attempts && delayMs !== undefined && !signal.aborted)
      timer = window.setTimeout(() => void run(), delayMs);
  };
  let { phase } = connection.get();
  const unfollow = connection.subscribe(() => {
    const wasDisconnected = phase === 'disconnected';
    ({ phase } = connection.get());
    if (wasDisconnected && phase === 'connected') void run();
  });
  signal.addEventListener('abort', () => {
    clearTimeout(timer);
    unfollow();
  });
  void run();
}

export interface JsonOptions {
  readonly everyMs?: number;
  readonly accept?: string;
}

export function useJson<T>(path: string | undefined, options: JsonOptions = {}): Live<T> & { refresh: () => void } {
  const { everyMs, accept } = options;
  const key = path && `json ${path} ${everyMs} ${accept}`;
  const live = useLive<T>(key, (publisher) =>
    poll(publisher, () => request<T>(path!, { accept, signal: publisher.signal }), everyMs),
  );
  return { ...live, refresh: () => reload((candidate) => candidate === key) };
}
