/** Connects the federation's commands to a cluster, with the client that the agent uses. */
import type { ConnectOptions } from '../../../client/cluster-client.js';
import { endpointOf } from '../../../client/endpoint-of.js';
import { printWarning } from '../../../client/warnings.js';
import { HttpMemberApi } from '../../../features/federation/member-agent/transport/http-member-api.js';
import { SystemClock } from '../../../runtime/process/clock.js';

export async function withCluster<T>(
  options: ConnectOptions,
  work: (api: HttpMemberApi, url: string) => Promise<T>,
): Promise<T> {
  const endpoint = await endpointOf(options);
  const api = new HttpMemberApi(endpoint, new SystemClock(), { onWarning: printWarning });
  try {
    return await work(api, (await endpoint()).url);
  } finally {
    api.requests.close();
  }
}
