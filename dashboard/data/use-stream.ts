/** Folds a stream of JSON lines into a value. */
import type { Status } from '../../schemas/errors.js';
import { ApiError } from '../api/api-error.js';
import { subscribe } from '../api/subscribe.js';
import { type Live, type Publisher, useLive } from './live.js';

/** `state` is undefined for the first line, also after a reconnect. */
export type Reducer<T, Line> = (state: T | undefined, line: Line) => T;

const isStatus = (line: unknown): line is Status => (line as Partial<Status>).kind === 'Status';

function streamInto<T, Line>(publisher: Publisher<T>, path: string, reduce: Reducer<T, Line>): void {
  let state: T | undefined;
  const unsubscribe = subscribe<Line | Status>({
    path,
    onOpen: () => (state = undefined),
    onError: publisher.fail,
    onData(lines) {
      for (const line of lines) {
        if (isStatus(line)) return publisher.fail(new ApiError({ ...line, code: line.code ?? 500 }));
        state = reduce(state, line);
      }
      publisher.publish(state!);
    },
  });
  publisher.signal.addEventListener('abort', unsubscribe);
}

/** All users of a path must pass the same `reduce`. A line that is a Status becomes the error. */
export function useStream<T, Line = T>(path: string | undefined, reduce: Reducer<T, Line>): Live<T> {
  return useLive<T>(path && `stream ${path}`, (publisher) => streamInto(publisher, path!, reduce));
}
