/** Selects the failures that `weakest` simulates. Pure. */
import type { Pod } from '../../../schemas/meta/object.js';
import { type Budget, countServing } from '../model/budgets.js';
import type { NodeStep, Search } from '../model/cluster-copy.js';
import type { ClusterState } from '../model/cluster-state.js';
import { isPerNode, type Workload } from '../model/workloads.js';
import type { Scopes } from '../scope/scopes.js';
import { SpareRoom } from './spare-room.js';

export const [ZONE, HOST] = ['topology.kubernetes.io/zone', 'kubernetes.io/hostname'];
/** Each failure takes three runs, so more would take too long in a large cluster. */
const FAILURES_MAX = 500;
/** The limit for failures that can only leave workloads short of replicas, which does not decide the verdict. */
const LESSER_FAILURES_MAX = 50;

export interface Failure {
  readonly step: NodeStep;
  /** The workloads to simulate, if all others are known to recover. */
  readonly moved: readonly Workload[] | undefined;
}

export interface Selection {
  /** Smallest first. */
  readonly failures: readonly Failure[];
  /** How many lesser failures exceed the limit. */
  readonly omitted: number;
}

export interface Searched {
  readonly state: ClusterState;
  readonly workloads: ReadonlySet<Workload>;
  readonly budgets: ReadonlyMap<string, readonly Budget[]>;
}

/** By zone. Nodes without the label are under undefined. */
export const liveNodesByZone = (state: ClusterState): Map<string | undefined, string[]> =>
  Map.groupBy([...state.liveNodes].sort(), (name) => state.of('nodes').get(name)!.metadata.labels?.[ZONE]);

/** Returns the workloads that the loss of these pods leaves without what they need. */
function findHit({ state, workloads, budgets }: Searched, pods: readonly Pod[]): Workload[] {
  const serving = pods.filter((pod) => state.isServing(pod));
  const lost = Map.groupBy(serving, ({ metadata }) => state.workloads.byUid.get(metadata.uid)!);
  const countLost = (workload: Workload): number => lost.get(workload)?.length ?? 0;
  const isBreached = (budget: Budget): boolean =>
    countServing(budget) - budget.members.reduce((sum, it) => sum + countLost(it), 0) < budget.needed;
  return [...lost.keys()]
    .filter((it) => workloads.has(it))
    .filter((it) => countLost(it) === it.serving.size || !!budgets.get(it.id)?.some(isBreached));
}

/** A zone that holds all nodes is left out, because nothing survives its loss. */
function* listSingleFailures(state: ClusterState): Generator<[name: string, nodes: string[]]> {
  for (const node of [...state.liveNodes].sort()) yield [`node ${node}`, [node]];
  for (const [zone, nodes] of liveNodesByZone(state))
    if (zone && nodes.length > 1 && nodes.length < state.liveNodes.size) yield [`zone ${zone}`, nodes];
}

function* listPairs(state: ClusterState): Generator<[name: string, nodes: string[]]> {
  const nodes = [...state.liveNodes].sort();
  for (const [i, a] of nodes.entries()) for (const b of nodes.slice(i + 1)) yield [`nodes ${a} and ${b}`, [a, b]];
}

/** A failure takes a workload down only if it hits the pods that it needs, or displaces a pod that can preempt them. */
export function selectFailures(searched: Searched, search: Search, scopes: Scopes): Selection {
  const { state, workloads } = searched;
  const all = [...state.workloads.all.values()].flatMap(({ pods }) => [...pods.values()]);
  const podsByNode = Map.groupBy(all, ({ spec }) => spec.nodeName ?? '');
  const podsOn = (nodes: readonly string[]): Pod[] => nodes.flatMap((name) => podsByNode.get(name) ?? []);
  const room = new SpareRoom(state, scopes, podsByNode, [...liveNodesByZone(state).values()]);
  const lowest = Math.min(...[...workloads].flatMap((it) => state.serving(it)).map(({ spec }) => spec.priority ?? 0));
  const canPreempt = ({ metadata, spec }: Pod): boolean =>
    (spec.priority ?? 0) > lowest && !isPerNode(state.workloads.byUid.get(metadata.uid)!);
  const [failures, lesser] = [[] as Failure[], [] as Failure[]];
  const hitByOneNode = new Set<Workload>();

  function consider(name: string, nodes: string[], isPair: boolean): void {
    const pods = podsOn(nodes);
    const hit = findHit(searched, pods);
    if (nodes.length === 1) for (const workload of hit) hitByOneNode.add(workload);
    const isNeeded = hit.some((it) => !isPair || !hitByOneNode.has(it));
    const mayPreempt = pods.some(canPreempt);
    if (isPair && !isNeeded && !mayPreempt) return;
    const hasRoom = room.isEnoughWithout(nodes);
    if (hasRoom && !isNeeded) return;
    const step = { action: 'lose', title: `Losing ${name}`, nodes } as const;
    (isNeeded || mayPreempt ? failures : lesser).push({ step, moved: hasRoom ? hit : undefined });
    if (failures.length > FAILURES_MAX)
      throw new Error(`the search needs more than ${FAILURES_MAX} failures: narrow it with -n or --failures 1`);
  }

  for (const [name, nodes] of listSingleFailures(state)) consider(name, nodes, false);
  if (search.failures === 2) for (const [name, nodes] of listPairs(state)) consider(name, nodes, true);
  const selected = [...failures, ...lesser.slice(0, LESSER_FAILURES_MAX)];
  return {
    failures: selected.sort((a, b) => a.step.nodes.length - b.step.nodes.length),
    omitted: Math.max(0, lesser.length - LESSER_FAILURES_MAX),
  };
}
