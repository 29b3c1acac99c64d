/** Reads what a deployment must know about the cluster, in one round of requests. */
import { readFileSync } from 'node:fs';
import { hostname, networkInterfaces } from 'node:os';
import { ignoring } from '../../client/server-error.js';
import type { Page } from '../../client/transport/read-pages.js';
import { POD_GATEWAY_ANNOTATION } from '../../schemas/addresses/pod-ranges.js';
import { ENGINE_CLIENT_ANNOTATION } from '../../schemas/kinds/core/node-labels.js';
import type { KubeObject, Node } from '../../schemas/meta/object.js';
import { stackLabels } from '../../schemas/stacks/stack-labels.js';
import type { ClusterFacts, ExistingObjects } from '../convert/conversion.js';
import { CLAIM, type Kind, STACK_KINDS, type StackApi } from './stack-api.js';
import { belongsTo, isTerminating } from './stack-objects.js';
import { WatchedObjects } from './watched-objects.js';

export interface Survey {
  /** `guest` is a namespace that someone else created. The stack neither labels it as its own nor deletes it. */
  readonly tenancy: 'new' | 'own' | 'guest';
  /** Undefined if it does not exist or the user may not read it. */
  readonly namespace: KubeObject | undefined;
  /** All objects of the kinds that stacks use, including those of others. */
  readonly objects: readonly KubeObject[];
  readonly cluster: ClusterFacts;
}

export interface SurveyOptions {
  readonly stack: string;
  /** The user chose the namespace. */
  readonly isExplicit: boolean;
  readonly node: string | undefined;
  readonly deadlineMs: number;
  onWait(): void;
}

export interface Machine {
  readonly bootId: string;
  readonly hostname: string;
  readonly addresses: readonly string[];
}

/** The conversion only needs to know whether there are several nodes. */
const NODES_MAX = 200;

/** Throws if the namespace belongs to something else, or the chosen node does not exist. */
export async function surveyCluster(api: StackApi, options: SurveyOptions): Promise<Survey> {
  const [{ tenancy, namespace, objects }, nodes] = await Promise.all([
    surveyNamespace(api, options),
    readNodes(api, options.node),
  ]);
  return { tenancy, namespace, objects, cluster: { ...nodes, existing: existingIn(objects) } };
}

async function surveyNamespace(api: StackApi, options: SurveyOptions): Promise<Omit<Survey, 'cluster'>> {
  const { stack, isExplicit } = options;
  const name = api.namespace!;
  const namespace = await api.find('Namespace', name).catch((error: unknown) => ignoring(403)(error) ?? 'forbidden');
  if (typeof namespace === 'object' && isTerminating(namespace)) {
    options.onWait();
    await untilDeleted(api, namespace, options.deadlineMs);
    return surveyNamespace(api, options);
  }
  if (namespace === undefined) return { tenancy: 'new', namespace, objects: [] };
  const objects = await api.listAll(STACK_KINDS);
  if (typeof namespace === 'string') return { tenancy: 'guest', namespace: undefined, objects };
  if (belongsTo(stack, namespace)) return { tenancy: 'own', namespace, objects };
  if (isExplicit || objects.some((object) => belongsTo(stack, object))) return { tenancy: 'guest', namespace, objects };
  const other = namespace.metadata.labels?.[stackLabels.stack];
  throw new Error(
    `namespace ${name} ${other ? `belongs to stack ${other}` : 'exists and does not belong to a stack'}: ` +
      `choose another name for the stack, or pass --namespace ${name} to deploy beside what is there`,
  );
}

/** Deletes a Namespace, unless that has begun, and waits until it is gone. */
export async function untilDeleted(api: StackApi, namespace: KubeObject, deadlineMs: number): Promise<void> {
  using watched = new WatchedObjects(api);
  await watched.watch('Namespace', { fieldSelector: `metadata.name=${namespace.metadata.name}` });
  await watched.delete([namespace], deadlineMs);
}

function existingIn(objects: readonly KubeObject[]): ExistingObjects {
  const keysOf = (wanted: Kind) =>
    new Map(
      objects
        .filter(({ kind }) => kind === wanted)
        .map(({ metadata, data, binaryData }) => [metadata.name, Object.keys({ ...data, ...binaryData })]),
    );
  return { claims: new Set(keysOf(CLAIM).keys()), secrets: keysOf('Secret'), configMaps: keysOf('ConfigMap') };
}

/** A user who may not list nodes gets a `nodeCount` of 0. */
export async function readNodes(api: StackApi, chosenNode: string | undefined): Promise<ClusterFacts> {
  const query = { limit: String(NODES_MAX) };
  const page = await api.request<Page<KubeObject>>('GET', api.pathOf('Node'), { query }).catch(ignoring(403));
  if (!page) return { nodeCount: 0, chosenNode };
  const listed = page.items ?? [];
  const machine = thisMachine();
  const unlisted = page.metadata?.continue ? [machine.hostname, chosenNode ?? []].flat() : [];
  const more = await Promise.all(unlisted.map((name) => api.find('Node', name)));
  const nodes = [...listed, ...more.flatMap((node) => node ?? [])] as Node[];
  const chosen = nodes.find(({ metadata }) => metadata.name === chosenNode);
  if (chosenNode !== undefined && !chosen)
    throw new Error(`--node ${chosenNode}: there is no such node; \`kubectl get nodes\` lists them`);
  const local = findLocalNode(nodes, machine);
  const host = chosen ?? local ?? (nodes.length === 1 ? nodes[0] : undefined);
  const hostAddress = host && hostAddressOf(host);
  const ofEngine = nodes.find(({ metadata }) => metadata.annotations?.[ENGINE_CLIENT_ANNOTATION] === machine.hostname);
  const engine = ofEngine && { engineNode: ofEngine.metadata.name };
  const images = local?.status?.nodeInfo?.containerRuntimeVersion?.startsWith('docker:') === false && {
    hasOwnImages: true,
  };
  return {
    nodeCount: listed.length,
    localNode: local?.metadata.name,
    ...images,
    ...engine,
    chosenNode,
    hostAddress,
  };
}

/** A node that has since become part of a larger cluster has a pod CIDR, and may still have the annotation. */
const hostAddressOf = (node: Node): string | undefined =>
  (node.spec?.podCIDR ? undefined : node.metadata.annotations?.[POD_GATEWAY_ANNOTATION]) ??
  addressOf(node, 'InternalIP');

const addressOf = ({ status }: Node, wanted: string): string | undefined =>
  status?.addresses?.find(({ type }) => type === wanted)?.address;

/**
 * Finds the node that shares this machine's disk. The boot ID alone is not enough, because containers
 * share it with their host. The name is the fallback for a machine whose address has changed, and for an address that
 * several nodes report: a node chooses its boot ID and address, but not its name.
 */
export function findLocalNode(nodes: readonly Node[], machine: Machine): Node | undefined {
  const sameKernel = nodes.filter(({ status }) => {
    const { bootID = '', containerRuntimeVersion = '' } = status?.nodeInfo ?? {};
    return bootID === machine.bootId && /^(docker|containerd|cri-o):/.test(containerRuntimeVersion);
  });
  const sameAddress = sameKernel.filter((node) => machine.addresses.includes(addressOf(node, 'InternalIP') ?? ''));
  if (sameAddress.length === 1) return sameAddress[0];
  return sameKernel.find(({ metadata }) => metadata.name === machine.hostname);
}

function thisMachine(): Machine {
  const addresses = Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address));
  return { bootId: readBootId(), hostname: hostname().toLowerCase(), addresses };
}

function readBootId(): string {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  } catch {
    return '';
  }
}
