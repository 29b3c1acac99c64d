/** Connects the federation's commands to a cluster, with the client that the agent uses. */
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import { podEndpoint } from '../../../client/pod-endpoint.js';
import type { ApiEndpoint } from '../../../client/transport/api-endpoint.js';
import { printWarning } from '../../../client/warnings.js';
import { HttpMemberApi } from '../../../features/federation/member-agent/transport/http-member-api.js';
import { SystemClock } from '../../../runtime/process/clock.js';

export async function endpointOf(options: ConnectOptions): Promise<ApiEndpoint> {
  const isInPod =
    !(options.kubeconfig || options.data || options.context || process.env['KUBECONFIG']) &&
    process.env['KUBERNETES_SERVICE_HOST'];
  return isInPod ? podEndpoint : (await ClusterClient.connect(options)).requests.endpoint;
}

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
