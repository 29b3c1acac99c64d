/** Works out how a workload could survive the failures of a search. A change to its manifest is only a proposal. Pure. */
import type { ITopologySpreadConstraint } from '../../../schemas/api/core-v1.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { type Budget, countNeeded } from '../model/budgets.js';
import { AUTOSCALERS, objectsOf, type Search } from '../model/cluster-copy.js';
import type { ClusterState } from '../model/cluster-state.js';
import type { Outcome } from '../model/report.js';
import { countWanted, isPerNode, type Workload } from '../model/workloads.js';
import { HOST, liveNodesByZone, ZONE } from './failures.js';
import { keepsData } from './keeps-data.js';

/** A budget that more replicas than this would not satisfy asks for too much. */
const ADDED_REPLICAS_MAX = 10;

const REPLICATE =
  "it may keep data, which a second pod would not share: use the application's own replication, or back it up and accept the outage";
const MOVE_MEMBERS =
  'it may keep data, so take a backup, and move its members apart one at a time as its replication allows; add a node or zone if they need one';

/** A change to a Deployment, which a rehearsal has yet to confirm. */
export interface Proposal {
  readonly text: string;
  /** A strategic merge patch. */
  readonly patch: object;
  /** The object of the copy with that patch. */
  readonly patched: KubeObject;
}

export interface Weak {
  readonly workload: Workload;
  readonly outage: Outcome;
  readonly budgets: readonly Budget[];
}

/** Returns the advice in words if it is not a change that can be rehearsed. */
export function advise(state: ClusterState, search: Search, { workload, outage, budgets }: Weak): string | Proposal {
  const wanted = countWanted(workload, state);
  if (outage.lostPods.length < outage.ready.before - outage.ready.lowest)
    return 'add capacity, so that no pod of a higher priority preempts it';
  if (isPerNode(workload)) return 'it runs on too few nodes: add one of the same kind elsewhere';
  if (keepsData(workload)) return wanted === 1 ? REPLICATE : MOVE_MEMBERS;
  if (workload.object?.['spec'].strategy?.type === 'Recreate' && wanted === 1)
    return 'its strategy Recreate says that two pods must not run at once, so only the application can avoid this outage';
  if (workload.operator) return `its ${workload.operator} decides how many pods it has and where they run`;
  if (workload.kind !== 'Deployment')
    return 'a Deployment could replace and spread its pods; rehearse that with `apply`';
  if (state.liveNodes.size <= search.failures) return 'add a node';
  if (workload.serving.size < wanted) return 'get its other replicas ready';
  if (budgets.some(({ members }) => members.length > 1))
    return 'its PodDisruptionBudget counts several workloads, whose pods have to be spread together';
  const replicas = countReplicas(state, search, wanted, budgets);
  if (!replicas)
    return 'its PodDisruptionBudget allows fewer missing pods than any spread over these nodes and zones would lose';
  return propose(state, workload.object!, replicas);
}

const countZones = (state: ClusterState): number => [...liveNodesByZone(state).keys()].filter(Boolean).length;

/** Returns the smallest number from `wanted` that, spread evenly, keeps what is needed after each failure. */
function countReplicas(
  state: ClusterState,
  search: Search,
  wanted: number,
  budgets: readonly Budget[],
): number | undefined {
  const [nodes, zones] = [state.liveNodes.size, countZones(state)];
  for (let replicas = wanted; replicas <= wanted + ADDED_REPLICAS_MAX; replicas++) {
    const onNodes = search.failures * Math.floor(replicas / nodes) + Math.min(search.failures, replicas % nodes);
    const lost = Math.max(onNodes, zones > 1 ? Math.ceil(replicas / zones) : 0);
    if (replicas - lost >= Math.max(1, ...budgets.map(({ object }) => countNeeded(object, replicas)))) return replicas;
  }
  return undefined;
}

function hasAutoscaler({ copy }: ClusterState, { kind, metadata }: KubeObject): boolean {
  return objectsOf(copy, AUTOSCALERS)
    .filter((autoscaler) => autoscaler.metadata.namespace === metadata.namespace)
    .some(({ spec }) => spec.scaleTargetRef.kind === kind && spec.scaleTargetRef.name === metadata.name);
}

function propose(state: ClusterState, object: KubeObject, replicas: number): Proposal {
  const { spec } = object;
  const keys = countZones(state) > 1 ? [HOST, ZONE] : [HOST];
  // With matchLabelKeys, the old pods do not count during a rollout.
  const added = keys.map((topologyKey) => ({
    topologyKey,
    maxSkew: 1,
    whenUnsatisfiable: 'DoNotSchedule',
    nodeTaintsPolicy: 'Honor',
    matchLabelKeys: ['pod-template-hash'],
    labelSelector: spec.selector,
  }));
  const existing: ITopologySpreadConstraint[] = spec.template.spec.topologySpreadConstraints ?? [];
  const all = [...existing.filter(({ topologyKey }) => !keys.includes(topologyKey)), ...added];
  const template = { ...spec.template, spec: { ...spec.template.spec, topologySpreadConstraints: all } };
  const spread = `spread over ${keys.length > 1 ? 'nodes and zones' : 'nodes'} with topologySpreadConstraints`;
  const isScaled = hasAutoscaler(state, object);
  const podPatch = { template: { spec: { topologySpreadConstraints: [...all, { $patch: 'replace' }] } } };
  const condition = spec.replicas === 1 ? 'if its pod keeps no state, ' : '';
  const more = isScaled ? `raise its autoscaler's minimum to ${replicas} replicas` : `run ${replicas} replicas`;
  const change = replicas > spec.replicas ? `${condition}${more}, ${spread}` : `keep its pods ${spread}`;
  // A patch would conflict with the next upgrade, or be undone by it.
  const isOfHelm = object.metadata.annotations?.['meta.helm.sh/release-name'] !== undefined;
  return {
    text: isOfHelm ? `${change}, through its Helm chart's values` : change,
    patch: { spec: isScaled ? podPatch : { replicas, ...podPatch } },
    patched: { ...object, spec: { ...spec, replicas, template } },
  };
}
