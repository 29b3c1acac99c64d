/** Reads the API for traces. */
import { type ClusterClient, ServerError } from './cluster-client.js';
import { type ApiReader, FORBIDDEN, NOT_FOUND, type ReadQuery } from '../networking/trace/api-reader.js';

const NODE_STATUS = /^(\/api\/v1\/nodes\/[^/]+)\/(network|edge)$/;

const codeOf = (error: unknown): number | undefined => (error instanceof ServerError ? error.status.code : undefined);

/**
 * Falls back from nodes/network and nodes/edge to nodes/proxy, for older servers and for roles that were written for
 * them.
 */
export function readerOf(client: Pick<ClusterClient, 'get'>): ApiReader {
  async function get<T>(path: string, query?: ReadQuery): Promise<T> {
    try {
      return await client.get<T>(path, query);
    } catch (error) {
      const mayFallBack = NODE_STATUS.test(path) && [FORBIDDEN, NOT_FOUND].includes(codeOf(error) ?? 0);
      if (!mayFallBack) throw error;
      return client.get<T>(path.replace(NODE_STATUS, '$1/proxy/$2'), query).catch((second: unknown) => {
        throw codeOf(second) === FORBIDDEN ? error : second;
      });
    }
  }
  return { get, codeOf };
}
