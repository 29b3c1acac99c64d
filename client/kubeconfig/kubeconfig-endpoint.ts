/** Turns a kubeconfig's context into an endpoint whose credentials are renewed. */
import { type Clock, ForegroundClock } from '../../runtime/process/clock.js';
import { impersonationHeadersOf } from '../../schemas/access/impersonation-headers.js';
import type { ApiAccess, ApiEndpoint } from '../transport/api-endpoint.js';
import { type Credentials, credentialSource } from './credential-source.js';
import type { KubeconfigEntry } from './kubeconfig-entry.js';
import type { Kubeconfig } from './load-kubeconfig.js';
import { proxyDialer } from './proxy-dialer.js';

/** How long credentials are reused before their files are read again. */
const FILES_MS = 10_000;

/** Without a trailing slash. */
export function serverOf(cluster: KubeconfigEntry): string {
  const server = cluster.text('server').replace(/\/$/, '');
  const url = server.includes('://') ? server : `http://${server}`;
  if (!/^https?:$/.test(URL.parse(url)?.protocol ?? '')) throw cluster.invalid('server must be an http or https URL');
  return url;
}

/** Such a server gets no credentials, as with kubectl, because anyone on the network could read them. */
export const isPlainHttp = (cluster: KubeconfigEntry): boolean => /^http:/i.test(serverOf(cluster));

/** `environment` has the proxy variables. Concurrent requests run a plugin once. Throws a one-line Error. */
export function kubeconfigEndpoint(
  config: Kubeconfig,
  environment: NodeJS.ProcessEnv,
  clock: Clock = new ForegroundClock(),
): ApiEndpoint {
  const { cluster, user } = config;
  const url = serverOf(cluster);
  const rejectUnauthorized = cluster.fields['insecure-skip-tls-verify'] !== true;
  const servername = cluster.text('tls-server-name');
  const impersonation = impersonationHeadersOf(user);
  const dial = proxyDialer(cluster, new URL(url), environment);
  const source = isPlainHttp(cluster) ? undefined : credentialSource(config, clock);
  let access: Promise<ApiAccess>;
  let current: Credentials | undefined;
  let untilMs = 0;
  const load = async (): Promise<ApiAccess> => {
    const ca = cluster.content('certificate-authority');
    if (source && rejectUnauthorized && ca && !ca.includes('-----BEGIN'))
      throw cluster.invalid('its certificate-authority has no PEM certificate');
    const credentials = (await source?.()) ?? {};
    const { authorization, cert, key, expiresAtMs = clock.now() + FILES_MS } = credentials;
    current = credentials;
    untilMs = expiresAtMs;
    const expire = (): void => {
      if (current === credentials) untilMs = 0;
    };
    const tls = {
      ca,
      cert,
      key,
      ...(!rejectUnauthorized && { rejectUnauthorized }),
      ...(servername && { servername }),
    };
    return { url, tls, authorization, impersonation, dial, expire };
  };
  return () => {
    if (clock.now() < untilMs) return access;
    current = undefined;
    untilMs = Infinity;
    access = load();
    access.catch(() => (untilMs = 0));
    return access;
  };
}
