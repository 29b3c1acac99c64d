/** Connects the code of the stack commands to the page's session. */
import type { Call, ClusterClient } from '../../client/cluster-client.js';
import { ServerError } from '../../client/server-error.js';
import type { WatchEvent } from '../../client/transport/api-transport.js';
import { StackApi } from '../../compose/deploy/stack-api.js';
import { type Status, StatusError } from '../../schemas/errors.js';
import { ApiError } from '../api/api-error.js';
import { request, type RequestOptions, requestText, withQuery } from '../api/request.js';
import { subscribe } from '../api/subscribe.js';

async function json<T>(method: string, path: string, { query = {}, body, contentType, signal }: Call = {}): Promise<T> {
  const options = { method, body, contentType, signal, isRepeatable: true } as RequestOptions;
  try {
    return await request<T>(withQuery(path, query), options);
  } catch (error) {
    throw error instanceof ApiError && error.code !== 0 ? new ServerError(error.status) : error;
  }
}

/** Ends at a reconnect, which would repeat earlier events. */
function watch(path: string, onEvent: (event: WatchEvent) => void, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  let opens = 0;
  const unsubscribe = subscribe<WatchEvent>({
    path,
    onOpen: () => ++opens > 1 && resolve(),
    onData(events) {
      try {
        for (const event of events) onEvent(event);
      } catch (error) {
        reject(error);
      }
    },
    onError: ({ status }) => reject(StatusError.fromStatus(status as Status)),
    onEnd: resolve,
  });
  signal.addEventListener('abort', () => resolve());
  return promise.finally(unsubscribe);
}

const open = (_method: 'GET', path: string, { query = {} }: Call, timeoutMs: number): Promise<string> =>
  requestText(withQuery(path, query), { signal: AbortSignal.timeout(timeoutMs) });

export const browserApi = (namespace: string): StackApi =>
  new StackApi({ json, open, requests: { json, watch } } as unknown as ClusterClient, namespace);
