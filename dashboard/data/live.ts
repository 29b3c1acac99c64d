/** Shares one request or stream among all components that show the same data. */
import { useCallback, useRef, useSyncExternalStore } from 'react';
import { ApiError } from '../api/api-error.js';
import { Observable } from '../api/observable.js';

export interface Live<T> {
  /** Kept after a temporary error, and dropped after a permanent one such as 403 or 404. */
  readonly data: T | undefined;
  readonly error: ApiError | undefined;
  readonly isLoading: boolean;
}

export interface Publisher<T> {
  readonly current: () => T | undefined;
  readonly publish: (data: T) => void;
  readonly fail: (error: unknown) => void;
  /** Aborts when nothing shows the data any more, or the source is restarted. */
  readonly signal: AbortSignal;
}

export type Source<T> = (publisher: Publisher<T>) => void;

const IDLE: Live<never> = { data: undefined, error: undefined, isLoading: false };
const LOADING: Live<never> = { ...IDLE, isLoading: true };

export const isTemporary = ({ code }: ApiError): boolean => code === 0 || code >= 500 || [408, 410, 429].includes(code);

export const toApiError = (error: unknown): ApiError =>
  error instanceof ApiError ? error : new ApiError({ code: 500, message: String(error) });

class SharedSource<T> {
  readonly state = new Observable<Live<T>>(LOADING);
  readers = 0;
  #run = new AbortController();

  constructor(private readonly source: Source<T>) {}

  start(): void {
    this.stop();
    const { signal } = (this.#run = new AbortController());
    const current = () => this.state.get().data;
    const set = (data: T | undefined, error?: ApiError) => {
      if (!signal.aborted) this.state.set({ data, error, isLoading: false });
    };
    const fail = (cause: unknown) => {
      const error = toApiError(cause);
      set(isTemporary(error) ? current() : undefined, error);
    };
    this.source({ current, publish: (data) => set(data), fail, signal });
  }

  stop(): void {
    this.#run.abort();
  }
}

const shared = new Map<string, SharedSource<unknown>>();

/** Restarts the sources that `isAffected` selects. Their data stays visible meanwhile. */
export function reload(isAffected: (key: string, state: Live<unknown>) => boolean): void {
  for (const [key, source] of shared) if (isAffected(key, source.state.get())) source.start();
}

function follow(key: string, source: Source<unknown>, onChange: () => void): () => void {
  const entry = shared.get(key) ?? new SharedSource(source);
  const unsubscribe = entry.state.subscribe(onChange);
  entry.readers++;
  if (!shared.has(key)) {
    shared.set(key, entry);
    entry.start();
  }
  return () => {
    unsubscribe();
    // Deferred, because a component that replaces this one may want the same data.
    queueMicrotask(() => {
      if (--entry.readers > 0) return;
      shared.delete(key);
      entry.stop();
    });
  };
}

/** `key` must determine everything that `source` does. Without a key, nothing is loaded. */
export function useLive<T>(key: string | undefined, source: Source<T>): Live<T> {
  const subscribe = useCallback(
    (onChange: () => void) => (key === undefined ? () => {} : follow(key, source as Source<unknown>, onChange)),
    [key],
  );
  const get = () => (key === undefined ? IDLE : ((shared.get(key)?.state.get() as Live<T> | undefined) ?? LOADING));
  return useSyncExternalStore(subscribe, get);
}

/** While `live` is loading, returns the data that it had before, provided that `family` is still the same. */
export function usePreviousWhileLoading<T>(live: Live<T>, family: string): Live<T> {
  const last = useRef({ family, data: live.data });
  if (!live.isLoading || last.current.family !== family) last.current = { family, data: live.data };
  return live.isLoading ? { ...live, data: last.current.data } : live;
}
