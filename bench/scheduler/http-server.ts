/** The benchmark control plane behind the real API server. Another process creates the pods over HTTP. */
import { listen } from '../../server/process/listen.js';
import { writeKubeconfig } from '../../server/auth/kubeconfig-file.js';
import { Certificates, serverNames } from '../../gateway/access/certificates.js';
import { ServiceAccountTokens } from '../../gateway/access/service-account-tokens.js';
import { targetOf } from '../harness/kubeconfig.js';
import { answerParent } from '../harness/subprocess.js';
import type { Target } from '../harness/target.js';
import { BenchCluster } from './bench-cluster.js';
import { nodeOf } from './templates.js';

export type HttpServerCommand =
  | { readonly kind: 'start'; readonly nodes: number }
  /**
   * Replies once a total of `count` pods are bound in the namespace, with a map of pod name to binding time in ms since
   * the epoch.
   */
  | { readonly kind: 'bound'; readonly namespace: string; readonly count: number };

const HOST = '127.0.0.1';
let cluster: BenchCluster | undefined;

answerParent(async (ask: HttpServerCommand): Promise<unknown> => {
  if (ask.kind === 'start') {
    cluster = await BenchCluster.open();
    const { client } = cluster;
    await cluster.each(ask.nodes, (i) => client.create('nodes', nodeOf(`node-${i}`)));
    return serve(cluster);
  }
  const { bindings } = cluster!;
  await bindings.until(ask.namespace, ask.count);
  const prefix = `${ask.namespace}/`;
  const own = [...bindings.boundAtMs].filter(([key]) => key.startsWith(prefix));
  return new Map(own.map(([key, atMs]) => [key.slice(prefix.length), performance.timeOrigin + atMs]));
});

async function serve({ ports, store, api, folder }: BenchCluster): Promise<Target> {
  const { clock, random } = ports;
  const kept = await new Certificates(store, clock, random).ensure(serverNames(HOST, '10.96.0.1'));
  const tokens = await ServiceAccountTokens.open(store, clock, random, () => true);
  const server = api.create({ tokens, certificates: kept });
  const port = await listen(server, HOST, [0]);
  return targetOf(writeKubeconfig(folder, { url: `https://${HOST}:${port}` }, kept));
}
