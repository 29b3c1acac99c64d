/**
 * The VolumeBinding and VolumeZone filters: whether a node can access a pod's volumes, and which volumes its unbound
 * claims would get there.
 */
import { isReachable, type LabeledNode, matchesTerm } from '../../../schemas/meta/node-terms.js';
import type { CapacityFacts, ClaimFacts, ClassFacts, VolumeFacts } from './storage-facts.js';

const NODE_AFFINITY_CONFLICT = "node(s) didn't match PersistentVolume's node affinity";
const NONE_FREE = "node(s) didn't find available persistent volumes to bind";
const INSUFFICIENT_STORAGE = 'node(s) did not have enough free storage';
const VOLUME_GONE = 'node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)';
const OTHER_ZONE = 'node(s) had no available volume zone';

const HOSTNAME = 'kubernetes.io/hostname';
/** Zone and region label of a volume → the current label to look up on a node that lacks the same one. */
const ZONE_LABELS: Readonly<Record<string, string>> = {
  'failure-domain.beta.kubernetes.io/zone': 'topology.kubernetes.io/zone',
  'failure-domain.beta.kubernetes.io/region': 'topology.kubernetes.io/region',
  'topology.kubernetes.io/zone': 'topology.kubernetes.io/zone',
  'topology.kubernetes.io/region': 'topology.kubernetes.io/region',
};

/** A node with its resources other than CPU and memory. */
export interface StorageNode extends LabeledNode {
  readonly others?: Readonly<Record<string, number>>;
}

/** A claim that is bound only after its pod's node is chosen (WaitForFirstConsumer). */
export interface UnboundClaim {
  readonly claim: ClaimFacts;
  readonly class: ClassFacts;
  readonly fitting: FittingVolumes;
  /** The remaining capacity for the class, or undefined if the driver does not report it. */
  readonly capacities: readonly CapacityFacts[] | undefined;
}

export interface PodStorage {
  /** The volumes of bound claims. An entry is undefined if its volume no longer exists. */
  readonly bound: readonly (VolumeFacts | undefined)[];
  /** Sorted by ascending size, the order in which they are matched to volumes. */
  readonly unbound: readonly UnboundClaim[];
}

/** The volume chosen for a claim. Without `volume`, one must be provisioned for the node. */
export interface VolumeChoice {
  readonly claim: ClaimFacts;
  readonly volume?: VolumeFacts;
}

/**
 * The available volumes that satisfy a claim. Local volumes are indexed by hostname, as a cluster may have thousands.
 */
export class FittingVolumes {
  readonly #byHost = new Map<string, VolumeFacts[]>();
  readonly #others: VolumeFacts[] = [];

  /** `volumes` must be in order of preference. */
  constructor(volumes: readonly VolumeFacts[]) {
    for (const volume of volumes) {
      const hosts = hostsOf(volume);
      if (!hosts) this.#others.push(volume);
      for (const host of hosts ?? []) {
        const known = this.#byHost.get(host);
        if (known) known.push(volume);
        else this.#byHost.set(host, [volume]);
      }
    }
  }

  /** Returns the smallest volume that the node can access and whose name is not in `taken`. */
  best(node: LabeledNode, taken: ReadonlySet<string>): VolumeFacts | undefined {
    const isUsable = (volume: VolumeFacts) => !taken.has(volume.name) && isReachable(volume.terms, node);
    const own = this.#byHost.get(node.labels[HOSTNAME] ?? '')?.find(isUsable);
    const other = this.#others.find(isUsable);
    return own && other ? (own.bytes <= other.bytes ? own : other) : (own ?? other);
  }
}

function hostsOf({ terms }: VolumeFacts): ReadonlySet<string> | undefined {
  const hosts = new Set<string>();
  for (const { matchExpressions = [] } of terms ?? [{}]) {
    const named = matchExpressions.find(({ key, operator }) => key === HOSTNAME && operator === 'In');
    if (!named) return undefined;
    for (const host of named.values ?? []) hosts.add(host);
  }
  return hosts;
}

/** Returns a choice for each unbound claim, or the reason why the node cannot satisfy all of them. */
export function chooseVolumes(unbound: readonly UnboundClaim[], node: StorageNode): readonly VolumeChoice[] | string {
  if (unbound.some(({ claim }) => claim.selectedNode !== undefined && claim.selectedNode !== node.name))
    return NONE_FREE;
  const taken = new Set<string>();
  const choices: VolumeChoice[] = [];
  for (const each of unbound) {
    const { claim, fitting } = each;
    const volume = claim.selectedNode === undefined ? fitting.best(node, taken) : undefined;
    const reason = volume ? undefined : checkProvisioning(each, node);
    if (reason) return reason;
    if (volume) taken.add(volume.name);
    choices.push(volume ? { claim, volume } : { claim });
  }
  return choices;
}

function checkProvisioning(
  { claim, class: { provisioner, isOnNodes, topologies }, capacities }: UnboundClaim,
  node: StorageNode,
) {
  if (provisioner === undefined) return NONE_FREE;
  if (isOnNodes && claim.bytes > (node.others?.['ephemeral-storage'] ?? Number.POSITIVE_INFINITY))
    return INSUFFICIENT_STORAGE;
  if (topologies.length > 0 && !topologies.some((term) => matchesTerm(term, node))) return NONE_FREE;
  const hasRoom = capacities?.some(({ bytes, isWithin }) => bytes >= claim.bytes && isWithin(node.labels)) ?? true;
  return hasRoom ? undefined : INSUFFICIENT_STORAGE;
}

/** Returns Kubernetes' reasons for rejecting the node, or an empty list if it can use all volumes. */
export function checkVolumeBinding({ bound, unbound }: PodStorage, node: StorageNode): readonly string[] {
  const unreachable = bound.find((volume) => !volume || !isReachable(volume.terms, node));
  const isGone = bound.includes(undefined) && !unreachable;
  const chosen = chooseVolumes(unbound, node);
  return [
    ...(unreachable ? [NODE_AFFINITY_CONFLICT] : []),
    ...(typeof chosen === 'string' ? [chosen] : []),
    ...(isGone ? [VOLUME_GONE] : []),
  ];
}

/**
 * Checks the zone and region labels that volumes used before node affinity existed. A node without any such label
 * passes, since it is assumed to be in a single-zone cluster.
 */
export function checkVolumeZone(
  volumes: readonly (VolumeFacts | undefined)[],
  { labels }: LabeledNode,
): string | undefined {
  if (!Object.keys(ZONE_LABELS).some((key) => labels[key] !== undefined)) return undefined;
  for (const volume of volumes) {
    for (const key in ZONE_LABELS) {
      const zones = volume?.labels[key]?.split('__') ?? [''];
      const own = labels[key] ?? labels[ZONE_LABELS[key]!];
      // A missing label, or a list with an empty entry, imposes no restriction.
      if (!zones.includes('') && (own === undefined || !zones.includes(own))) return OTHER_ZONE;
    }
  }
  return undefined;
}
