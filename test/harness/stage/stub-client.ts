/** A `ClusterClient` without a server. */
import { type Call, ClusterClient } from '../../../client/cluster-client.js';

type Respond = (method: string, where: string, call: Call) => unknown;

/** Every request, including those of `list`, `find` and `remove`, resolves with what `respond` returns. */
export function stubClient(respond: Respond): ClusterClient {
  const json = async (method: string, where: string, call: Call = {}): Promise<unknown> => respond(method, where, call);
  return Object.assign(Object.create(ClusterClient.prototype) as ClusterClient, { json });
}
