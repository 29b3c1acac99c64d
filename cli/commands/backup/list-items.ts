/** Lists objects in pages, across a short outage of the API. */
import { type Call, type ClusterClient, ServerError } from '../../../client/cluster-client.js';
import { retryRequests } from '../../../fleet/maintenance/retry-requests.js';

export async function listItems<T>(client: ClusterClient, path: string, query: Call['query'] = {}): Promise<T[]> {
  const items: T[] = [];
  let next: string | undefined;
  do {
    const pageQuery: Call['query'] = { ...query, limit: '500', continue: next };
    const page = await retryRequests(() =>
      client.get<{ items: T[]; metadata: { continue?: string } }>(path, pageQuery),
    );
    items.push(...page.items);
    next = page.metadata.continue;
  } while (next);
  return items;
}

/** For `catch`. */
export const ignoreCodes =
  (...codes: number[]) =>
  (error: unknown): undefined => {
    if (!(error instanceof ServerError && codes.includes(error.status.code ?? 0))) throw error;
  };
