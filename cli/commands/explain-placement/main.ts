/**
 * `troupe explain-placement`: shows why a pod is on its node or pending, by querying the auctioneer through the API.
 * For a DaemonSet, it shows which nodes have no pod and why, and for a workload of a federation each cluster's bid.
 */
import type { PlacementExplanation } from '../../../schemas/messages/placement.js';
import type { DaemonSet, Node, Pod } from '../../../schemas/meta/object.js';
import { ClusterClient, ServerError } from '../../../client/cluster-client.js';
import { ResourceTypes } from '../../../client/resource-types.js';
import { yamlText } from '../../../schemas/openapi/yaml-text.js';
import { readClusterPlacement, readMemberManifest } from './cluster-placement.js';
import { clusterLines } from './cluster-view.js';
import { daemonPlacement } from './daemon-placement.js';
import { daemonLines } from './daemon-view.js';
import { placementLines } from './placement-view.js';
import { stdout } from '../../../server/process/terminal.js';

export interface ExplainOptions {
  readonly namespace?: string;
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly data?: string;
  readonly cluster?: string;
  readonly output?: 'json';
}

/** Throws a one-line Error on failure. */
export async function explainPlacement(what: string, options: ExplainOptions): Promise<void> {
  const { type, name } = targetOf(what, options.cluster !== undefined);
  const client = await ClusterClient.connect(options);
  try {
    const target = { type, name, namespace: options.namespace ?? client.namespace };
    const { explained, lines } = await explain(client, target, options.cluster);
    if (options.output === 'json') stdout.json(explained);
    else stdout.lines(lines);
  } finally {
    client.close();
  }
}

const PODS = ['pod', 'pods', 'po'];

/** Parses `web`, `pod/web` or `deployment/web`. */
function targetOf(text: string, needsKind: boolean): { readonly type: string; readonly name: string } {
  const [type = '', name, ...more] = text.split('/');
  if (name === undefined && needsKind) throw new Error('--cluster needs KIND/NAME, such as configmap/settings');
  if (name === undefined) return { type: 'pod', name: text };
  const isSingle = name !== '' && more.length === 0;
  if (isSingle && PODS.includes(type)) return { type: 'pod', name };
  if (isSingle && type !== '') return { type, name };
  throw new Error(
    `${JSON.stringify(text)} is not a pod name: use NAME, daemonset/NAME or deployment/NAME, and -n for the namespace`,
  );
}

async function explain(
  client: ClusterClient,
  target: { readonly type: string; readonly name: string; readonly namespace: string },
  cluster: string | undefined,
): Promise<ExplainResult> {
  const { type, name, namespace } = target;
  if (type === 'pod' && cluster === undefined) return explainPod(client, name, namespace);
  const object = { type: (await ResourceTypes.of(client)).named(type), name, namespace };
  if (cluster !== undefined) {
    const explained = await readMemberManifest(client, cluster, object);
    return { explained, lines: yamlText(explained).trimEnd().split('\n') };
  }
  const explained = await readClusterPlacement(client, object);
  if (explained) return { explained, lines: clusterLines(explained) };
  if (object.type.kind === 'DaemonSet') return explainDaemonSet(client, name, namespace);
  throw new Error(
    `no auction among clusters has placed ${type}/${name}: name a pod, or use --cluster to see what a member receives`,
  );
}

interface ExplainResult {
  readonly explained: object;
  readonly lines: readonly string[];
}

async function explainPod(client: ClusterClient, pod: string, namespace: string): Promise<ExplainResult> {
  const explained = await read(client, pod, namespace);
  return { explained, lines: placementLines(explained) };
}

async function explainDaemonSet(client: ClusterClient, name: string, namespace: string): Promise<ExplainResult> {
  const where = `namespaces/${encodeURIComponent(namespace)}`;
  const set = await client.get<DaemonSet>(`/apis/apps/v1/${where}/daemonsets/${encodeURIComponent(name)}`);
  const [nodes, pods] = await Promise.all([
    client.list<Node>('/api/v1/nodes'),
    client.list<Pod>(`/api/v1/${where}/pods`),
  ]);
  const explained = daemonPlacement(set, nodes, pods);
  return { explained, lines: daemonLines(explained) };
}

async function read(client: ClusterClient, name: string, namespace: string): Promise<PlacementExplanation> {
  const [where, pod] = [namespace, name].map(encodeURIComponent);
  try {
    return await client.get(`/api/v1/namespaces/${where}/pods/${pod}/placement`);
  } catch (error) {
    if (!(error instanceof ServerError)) throw error;
    const { code, message, reason } = error.status;
    if (code === 404 && reason === 'NotFound' && message?.includes(name))
      throw new Error(`pod ${name} not found in namespace ${namespace}; use -n to select another namespace`);
    if (code === 404)
      throw new Error(
        'the server does not explain placements: check that it is Troupe, and not older than this command',
      );
    if (code === 503 || code === 504)
      throw new Error(
        `the scheduler's auctioneer did not respond (${message}): it may be moving to another host, so try again`,
      );
    throw error;
  }
}
