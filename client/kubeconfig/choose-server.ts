/** Turns to another server of a cluster if the kubeconfig's own does not respond. */
import { setTimeout as pause } from 'node:timers/promises';
import { dialTls } from '../../bus/dial/dial.js';
import { endpointOf } from '../../bus/dial/proxy.js';
import type { KubeconfigEntry } from './kubeconfig-entry.js';
import { serverOf } from './kubeconfig-endpoint.js';
import { proxyDialer } from './proxy-dialer.js';
import { SERVERS_EXTENSION } from './servers-extension.js';

/** How long the kubeconfig's own server may be silent before the others are tried too. */
const HEAD_START_MS = 1_000;
const HANDSHAKE_MAX_MS = 5_000;

/**
 * Returns the cluster with the first server that completes a TLS handshake, which a frozen one does not. It is
 * unchanged if none does, or if the user has chosen another way: a proxy, or a server that is not in the list.
 */
export async function chooseServer(cluster: KubeconfigEntry, environment: NodeJS.ProcessEnv): Promise<KubeconfigEntry> {
  const own = serverOf(cluster);
  const listed = cluster.entries('extensions').find((entry) => entry.text('name') === SERVERS_EXTENSION);
  const urls = (listed?.child('extension', SERVERS_EXTENSION).list('urls') ?? []).map(String);
  if (!urls.includes(own) || proxyDialer(cluster, new URL(own), environment)) return cluster;
  const done = new AbortController();
  const deadline = setTimeout(() => done.abort(), HANDSHAKE_MAX_MS);
  const { signal } = done;
  // Nothing is sent on these connections. Requests verify the server.
  const greet = async (url: string): Promise<string> => {
    (await dialTls(endpointOf(new URL(url)), { signal, tls: { rejectUnauthorized: false } })).destroy();
    return url;
  };
  const first = greet(own);
  const turn = Promise.race([first.catch(() => {}), pause(HEAD_START_MS, undefined, { signal })]);
  const others = urls.filter((url) => url !== own && url.startsWith('https://'));
  const winner = Promise.any([first, turn.then((found) => found ?? Promise.any(others.map(greet)))]);
  const server = await winner.catch(() => own);
  clearTimeout(deadline);
  done.abort();
  return cluster.with({ server });
}
