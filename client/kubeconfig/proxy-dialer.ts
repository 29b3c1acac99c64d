/** Connects to a cluster through its `proxy-url`, or else through the proxy that the environment names. */
import { dialStream } from '../../bus/dial/dial.js';
import { dialTcp } from '../../bus/dial/dial-tcp.js';
import { chooseProxy, endpointOf, type ProxyServer, readProxyVariables } from '../../bus/dial/proxy.js';
import type { ApiAccess } from '../transport/api-endpoint.js';
import { printWarning } from '../warnings.js';
import type { KubeconfigEntry } from './kubeconfig-entry.js';

/** For the connection to the proxy, and the proxy's to the server. */
const TUNNEL_MS = 20_000;

/** Undefined for a direct connection. Throws one line if `proxy-url` is invalid. */
export function proxyDialer(cluster: KubeconfigEntry, server: URL, environment: NodeJS.ProcessEnv): ApiAccess['dial'] {
  const target = endpointOf(server);
  const explicit = cluster.text('proxy-url');
  // Earlier releases ignore the variables, so a cluster that they reach directly must stay reachable.
  const warn = (error: unknown): void =>
    printWarning(`${(error as Error).message}. Connecting directly: add ${target.hostname} to NO_PROXY`);
  let proxy: ProxyServer | undefined;
  try {
    proxy = chooseProxy(
      explicit || readProxyVariables(environment),
      target,
      server.protocol === 'http:' ? 'http' : 'https',
    );
  } catch (error) {
    if (explicit) throw error;
    warn(error);
  }
  if (!proxy) return undefined;
  return async () => {
    const mayBypass = proxy !== undefined && !explicit;
    try {
      return await dialStream(target, proxy, { signal: AbortSignal.timeout(TUNNEL_MS) });
    } catch (error) {
      const socket = mayBypass && (await dialTcp(target, {}).catch(() => undefined));
      if (!socket) throw error;
      if (proxy) warn(error);
      proxy = undefined;
      return socket;
    }
  };
}
