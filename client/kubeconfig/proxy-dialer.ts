/** Connects to a cluster through its `proxy-url`, or else through the proxy that the environment names. */
import { dialStream } from '../../bus/dial/dial.js';
import { chooseProxy, endpointOf, readProxyVariables } from '../../bus/dial/proxy.js';
import type { ApiAccess } from '../transport/api-endpoint.js';
import type { KubeconfigEntry } from './kubeconfig-entry.js';

/** For the connection to the proxy, and the proxy's to the server. */
const TUNNEL_MS = 20_000;

/** Undefined for a direct connection. Throws one line if the proxy's URL is invalid. A failed proxy is not bypassed. */
export function proxyDialer(cluster: KubeconfigEntry, server: URL, environment: NodeJS.ProcessEnv): ApiAccess['dial'] {
  const target = endpointOf(server);
  const explicit = cluster.text('proxy-url');
  const scheme = server.protocol === 'http:' ? 'http' : 'https';
  const proxy = chooseProxy(explicit || readProxyVariables(environment), target, scheme);
  if (!proxy) return undefined;
  return () =>
    dialStream(target, proxy, { signal: AbortSignal.timeout(TUNNEL_MS) }).catch((error: Error) => {
      if (explicit) throw error;
      const fix = `Check ${proxy.source}, or add ${target.hostname} to NO_PROXY to connect directly`;
      throw new Error(`${error.message}. ${fix}`, { cause: error });
    });
}
