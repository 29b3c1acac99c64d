/** Connects the federation's commands to a cluster, with the client that the agent uses. */
import type { RequestOptions } from 'node:https';
import { KubeConfig } from '@kubernetes/client-node/dist/config.js';
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import type { ApiEndpoint } from '../../../client/transport/api-endpoint.js';
import { HttpMemberApi } from '../../../member-agent/transport/http-member-api.js';
import { SystemClock } from '../../../runtime/process/clock.js';

/** How long credentials are reused before their files, or their exec plugin, are consulted again. */
const CREDENTIALS_MS = 10_000;

export async function endpointOf(options: ConnectOptions): Promise<ApiEndpoint> {
  const isInPod =
    !(options.kubeconfig || options.data || options.context || process.env['KUBECONFIG']) &&
    process.env['KUBERNETES_SERVICE_HOST'];
  const config = isInPod ? new KubeConfig() : (await ClusterClient.connect(options)).config;
  if (isInPod) config.loadFromCluster();
  const { server, proxyUrl } = config.getCurrentCluster()!;
  if (proxyUrl)
    throw new Error("the kubeconfig's proxy-url is not supported: run the command where the cluster is reachable");
  const url = server.replace(/\/$/, '');
  let known: { readonly access: Awaited<ReturnType<ApiEndpoint>>; readonly untilMs: number } | undefined;
  return async () => {
    if (known && performance.now() < known.untilMs) return known.access;
    const secrets: RequestOptions = {};
    await config.applyToHTTPSOptions(secrets);
    const { ca, cert, key, rejectUnauthorized = true, servername, headers } = secrets;
    const authorization = (headers as Record<string, string> | undefined)?.['Authorization'];
    const impersonation = Object.entries(headers ?? {}).filter(([name]) => name.startsWith('impersonate-'));
    const access = {
      url,
      tls: { ca, cert, key, rejectUnauthorized, ...(servername && { servername }) },
      authorization,
      ...(impersonation.length > 0 && { impersonation: Object.fromEntries(impersonation) }),
    };
    known = { access, untilMs: performance.now() + CREDENTIALS_MS };
    return access;
  };
}

export async function withCluster<T>(
  options: ConnectOptions,
  work: (api: HttpMemberApi, url: string) => Promise<T>,
): Promise<T> {
  const endpoint = await endpointOf(options);
  const api = new HttpMemberApi(endpoint, new SystemClock());
  try {
    return await work(api, (await endpoint()).url);
  } finally {
    api.requests.close();
  }
}
