/** Lists objects in pages, across a short outage of the API. */
import { type ClusterClient, ServerError } from '../../../../client/cluster-client.js';
import { listAll } from '../../../../client/list-all.js';
import { retryRequests } from '../../../../client/retry-requests.js';

export const listItems = <T>(client: ClusterClient, path: string): Promise<T[]> =>
  retryRequests(() => listAll<T>(client, path));

/** For `catch`. */
export const ignoreCodes =
  (...codes: number[]) =>
  (error: unknown): undefined => {
    if (!(error instanceof ServerError && codes.includes(error.status.code ?? 0))) throw error;
  };
