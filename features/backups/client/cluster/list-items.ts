/** Lists objects across a short outage of the API. */
import type { ClusterClient, ListCall } from '../../../../client/cluster-client.js';
import { acrossOutage } from '../../../../client/outage.js';

/** Even if each object has the maximum size, such a page fits in memory. */
export const SMALL_PAGES: ListCall = { pageItems: 100 };

export const listItems = <T>(client: ClusterClient, path: string): Promise<T[]> =>
  acrossOutage(() => client.list<T>(path, {}, SMALL_PAGES));
