/** Finds the API server for a command that may run in a pod. */
import { ClusterClient, type ConnectOptions } from './cluster-client.js';
import { podEndpoint } from './pod-endpoint.js';
import type { ApiEndpoint } from './transport/api-endpoint.js';

export async function endpointOf(options: ConnectOptions): Promise<ApiEndpoint> {
  const isInPod =
    !(options.kubeconfig || options.data || options.context || process.env['KUBECONFIG']) &&
    process.env['KUBERNETES_SERVICE_HOST'];
  return isInPod ? podEndpoint : (await ClusterClient.connect(options)).requests.endpoint;
}
