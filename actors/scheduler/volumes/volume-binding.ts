/** Kubernetes' VolumeBinding and VolumeZone: where the volumes of a pod can be reached, and which ones its open claims get there. Pure. */
import { isReachable, type Located, matchesTerm } from '../../../schemas/meta/node-terms.js';
import type { CapacityFacts, ClaimFacts, ClassFacts, VolumeFacts } from './storage-facts.js';

const NODE_AFFINITY_CONFLICT = "node(s) didn't match PersistentVolume's node affinity";
const NONE_FREE = "node(s) didn't find available persistent volumes to bind";
const INSUFFICIENT_STORAGE = 'node(s) did not have enough free storage';
const VOLUME_GONE = 'node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)';
const OTHER_ZONE = 'node(s) had no available volume zone';

const HOSTNAME = 'kubernetes.io/hostname';
/** In the order in which they are looked for on nodes, with what the older ones are called now. */
const ZONE_LABELS: Readonly<Record<string, string>> = {
  'failure-domain.beta.kubernetes.io/zone': 'topology.kubernetes.io/zone',
  'failure-domain.beta.kubernetes.io/region': 'topology.kubernetes.io/region',
  'topology.kubernetes.io/zone': 'topology.kubernetes.io/zone',
  'topology.kubernetes.io/region': 'topology.kubernetes.io/region',
};

/** A node, with what it has besides processors and memory. */
interface StorageNode extends Located {
  readonly others?: Readonly<Record<string, number>>;
}

/** A claim that is bound when it is known where its pod runs. */
export interface UnboundClaim {
  readonly claim: ClaimFacts;
  readonly class: ClassFacts;
  readonly fitting: FittingVolumes;
  /** What drivers can still make of the class; undefined if they don't report it. */
  readonly capacities: readonly CapacityFacts[] | undefined;
}

export interface PodStorage {
  /** The volumes of bound claims; undefined for a volume that is gone. */
  readonly bound: readonly (VolumeFacts | undefined)[];
  /** The smallest first: they choose in turn. */
  readonly unbound: readonly UnboundClaim[];
}

/** A volume for a claim; without one, it is to be made for the node. */
export interface VolumeChoice {
  readonly claim: ClaimFacts;
  readonly volume?: VolumeFacts;
}

/** Free volumes that would do for a claim. Most local ones name their node, and are found by it: a cluster may have thousands. */
export class FittingVolumes {
  readonly #byHost = new Map<string, VolumeFacts[]>();
  readonly #others: VolumeFacts[] = [];

  /** `volumes`: in the order of preference. */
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

  /** The smallest that can be reached from the node and isn't taken (by name). */
  best(node: Located, taken: ReadonlySet<string>): VolumeFacts | undefined {
    const isGood = (volume: VolumeFacts) => !taken.has(volume.name) && isReachable(volume.terms, node);
    const own = this.#byHost.get(node.labels[HOSTNAME] ?? '')?.find(isGood);
    const other = this.#others.find(isGood);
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

/** A volume for each open claim, or why the node can't have one for all. */
export function chooseVolumes(unbound: readonly UnboundClaim[], node: StorageNode): readonly VolumeChoice[] | string {
  if (unbound.some(({ claim }) => claim.selectedNode !== undefined && claim.selectedNode !== node.name))
    return NONE_FREE;
  const taken = new Set<string>();
  const choices: VolumeChoice[] = [];
  for (const each of unbound) {
    const { claim, fitting } = each;
    const volume = claim.selectedNode === undefined ? fitting.best(node, taken) : undefined;
    const why = volume ? undefined : checkProvisioning(each, node);
    if (why) return why;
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

/** Kubernetes' reasons; none: the node can have all volumes. */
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

/** By the labels that volumes have from before they had a node affinity. Nodes without any such label are of one zone. */
export function checkVolumeZone(
  volumes: readonly (VolumeFacts | undefined)[],
  { labels }: Located,
): string | undefined {
  if (!Object.keys(ZONE_LABELS).some((key) => labels[key] !== undefined)) return undefined;
  for (const volume of volumes) {
    for (const key in ZONE_LABELS) {
      const zones = volume?.labels[key]?.split('__') ?? [''];
      const own = labels[key] ?? labels[ZONE_LABELS[key]!];
      // A list with a gap says nothing.
      if (!zones.includes('') && (own === undefined || !zones.includes(own))) return OTHER_ZONE;
    }
  }
  return undefined;
}
