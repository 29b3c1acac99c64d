/** Selects the failures that can take a workload down, and names the smallest one for each workload. Pure. */
import { claimsOf } from '../../schemas/kinds/pod/pod-claims.js';
import type { Pod } from '../../schemas/meta/object.js';
import { countWanted } from './judge-run.js';
import type { NodeStep, Search } from './model/cluster-copy.js';
import type { ClusterState } from './model/cluster-state.js';
import { isOutage, type Outcome, type Scenario, type Weakness } from './model/report.js';
import { isPerNode, type Workload } from './model/workloads.js';

const [ZONE, HOST] = ['topology.kubernetes.io/zone', 'kubernetes.io/hostname'];
/** Each failure takes three runs, so more would take hours in a large cluster. */
const FAILURES_MAX = 500;

/** Jobs are left out, because they are meant to end. */
export const searchedWorkloads = (state: ClusterState, { namespace }: Search): Workload[] =>
  [...state.workloads.all.values()].filter(
    (it) => it.kind !== 'Job' && countWanted(it, state) > 0 && (!namespace || it.id.startsWith(`${namespace}/`)),
  );

/**
 * Returns the failures, smallest first. One takes a workload down only if it hits all its ready pods, or displaces a
 * pod that can preempt the others. A zone that holds all nodes is left out, because nothing survives its loss.
 */
export function selectFailures(state: ClusterState, search: Search): NodeStep[] {
  const nodes = [...state.liveNodes].sort();
  const nodesOf = (pods: readonly Pod[]) => [...new Set(pods.map(({ spec }) => spec.nodeName!))].sort();
  const served = searchedWorkloads(state, search).map((workload) => state.serving(workload));
  if (served.length === 0) throw new Error(`${search.namespace || 'the cluster'} has no workload that runs pods`);
  const lowest = Math.min(...served.flat().map(({ spec }) => spec.priority ?? 0));
  const movable = [...state.workloads.all.values()].flatMap((it) => (isPerNode(it) ? [] : [...it.pods.values()]));
  const preempting = new Set(nodesOf(movable.filter(({ spec }) => (spec.priority ?? 0) > lowest)));
  const placements = served.map(nodesOf).filter(({ length }) => length > 0);
  const exact = new Set(placements.map(String));
  const failures: NodeStep[] = [];
  const add = (name: string, lost: string[], hitsAll = exact.has(String(lost))) => {
    if (hitsAll || lost.some((node) => preempting.has(node)))
      failures.push({ action: 'lose', title: `Losing ${name}`, nodes: lost });
    if (failures.length > FAILURES_MAX)
      throw new Error(`the search needs more than ${FAILURES_MAX} failures: narrow it with -n or --failures 1`);
  };
  for (const node of nodes) add(`node ${node}`, [node]);
  for (const [zone, lost] of Map.groupBy(nodes, (name) => state.of('nodes').get(name)!.metadata.labels?.[ZONE])) {
    const hitsAll = placements.some((used) => used.every((node) => lost.includes(node)));
    if (zone && lost.length > 1 && lost.length < nodes.length) add(`zone ${zone}`, lost, hitsAll);
  }
  if (search.failures === 2)
    for (const [i, a] of nodes.entries()) for (const b of nodes.slice(i + 1)) add(`nodes ${a} and ${b}`, [a, b]);
  return failures.sort((a, b) => a.nodes.length - b.nodes.length);
}

type Outage = Outcome & { readonly title: string };

/** By workload. */
export function firstOutages(scenarios: readonly Scenario[]): Map<string, Outage> {
  const all = scenarios.flatMap(({ title, outcomes }) => outcomes.filter(isOutage).map((it) => ({ ...it, title })));
  return new Map(all.reverse().map((it) => [it.workload, it]));
}

export function findWeakness(
  state: ClusterState,
  workload: Workload,
  outage: Outage | undefined,
  doubts: readonly string[],
): Weakness {
  const base = { workload: workload.id, doubts };
  if (state.serving(workload).length === 0) return { ...base, result: doubts.length > 0 ? 'unknown' : 'alreadyDown' };
  if (outage) return { ...base, result: 'down', failure: outage.title, fix: suggestFix(state, workload, outage) };
  return { ...base, result: doubts.length > 0 ? 'unknown' : 'survives' };
}

function suggestFix(state: ClusterState, workload: Workload, { ready, lostPods, title }: Outage): string {
  if (lostPods.length < ready.before)
    return 'raise its priorityClassName, or add capacity, so that it is not preempted';
  const pods = state.serving(workload);
  const [{ spec }, isZone] = [pods[0]!, title.startsWith('Losing zone ')];
  const [domain, key] = isZone ? ['zone', ZONE] : ['node', HOST];
  if (isPerNode(workload)) return `run it in another ${domain} too`;
  const needed = isZone ? 2 : new Set(pods.map((pod) => pod.spec.nodeName)).size + 1;
  const isPinned =
    Object.keys(spec.nodeSelector ?? {}).some((label) => !/^kubernetes\.io\/(os|arch)$/.test(label)) ||
    spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return [
    state.liveNodes.size < needed && 'add a node',
    workload.kind === 'Pod' && 'make it a Deployment',
    ready.wanted < needed ? `run ${needed} replicas` : ready.before < needed && 'get its other replicas ready',
    `spread the pods with a topologySpreadConstraint on ${key}`,
    isPinned && `make sure that its node selector or affinity allows another ${domain}`,
    claimsOf(pods[0]!).length > 0 && `make its data available in another ${domain}`,
  ]
    .filter(Boolean)
    .join('; ');
}
