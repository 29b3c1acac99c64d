/** Rehearses the proposed changes to manifests, so that no advice is given that would not work. */
import { findBudgets } from '../model/budgets.js';
import { NO_REMARKS, type Search } from '../model/cluster-copy.js';
import type { ClusterState } from '../model/cluster-state.js';
import { type Outcome, verdictOfEffect, type Weakness } from '../model/report.js';
import { countWanted } from '../model/workloads.js';
import type { Runner } from '../runner.js';
import type { Proposal } from './advice.js';
import { liveNodesByZone } from './failures.js';

/** Each round leaves out the proposals that failed in the last. */
const ROUNDS_MAX = 4;
const HARMS_OTHERS = 'other workloads lose their room';

interface Trial {
  /** The causes, by workload. */
  readonly failures: ReadonlyMap<string, string>;
  readonly harmsOthers: boolean;
}

const adviseRoom = (cause: string): Partial<Weakness> => ({
  fix: cause.includes('exceeded quota')
    ? `raise the quota of its namespace. Without that, spreading it fails: ${cause}`
    : `add a node that it can use, in another zone if there are several. Without one, spreading it fails: ${cause}`,
});

/** A brief breach of a budget comes from the workload's strategy, and so with any of its rollouts. */
const isHarmOfFix = ({ effect, budget }: Outcome): boolean =>
  verdictOfEffect(effect) === 'harm' && !(effect === 'down' && budget);

/** Returns the fixes by workload. They are applied together, so that the cluster must have room for all. */
export async function rehearseFixes(
  proposals: ReadonlyMap<string, Proposal>,
  search: Search,
  runner: Runner,
): Promise<Map<string, Partial<Weakness>>> {
  const fixes = new Map([...proposals.keys()].map((id) => [id, adviseRoom(HARMS_OTHERS)]));
  const open = new Map(proposals);
  for (let round = 0; round < ROUNDS_MAX && open.size > 0; round++) {
    const { failures, harmsOthers } = await tryTogether(open, search, runner);
    if (failures.size === 0 && !harmsOthers) {
      for (const [id, { text, patch }] of open) fixes.set(id, { fix: `${text} (rehearsed)`, patch });
      break;
    }
    const preemptors = harmsOthers ? findMostImportant([...open.keys()], runner.scopes.whole.initial) : [];
    // The victims of a preemption get another round without their preemptors.
    for (const id of preemptors.length > 0 ? preemptors : failures.keys()) {
      fixes.set(id, adviseRoom(failures.get(id) ?? HARMS_OTHERS));
      open.delete(id);
    }
  }
  return fixes;
}

async function tryTogether(proposals: ReadonlyMap<string, Proposal>, search: Search, runner: Runner): Promise<Trial> {
  const objects = [...proposals.values()].map(({ patched }) => patched);
  const step = { action: 'apply', title: 'Fixing', objects, writes: {}, keys: {}, ...NO_REMARKS } as const;
  const { scenario, states } = await runner.rehearse(step, runner.scopes.of(step));
  const survivors = states.map((state) => new Set(findSurvivors(state, search, [...proposals.keys()])));
  const harmed = scenario.outcomes.filter(isHarmOfFix);
  const failures = new Map<string, string>();
  for (const id of proposals.keys())
    if (!survivors.every((ids) => ids.has(id))) failures.set(id, 'its pods stay together');
  for (const { workload, causes } of harmed)
    if (proposals.has(workload)) failures.set(workload, causes.at(-1) ?? 'its rollout does not finish');
  const harmsOthers = scenario.problems.length > 0 || harmed.some(({ workload }) => !proposals.has(workload));
  return { failures, harmsOthers };
}

function findMostImportant(ids: readonly string[], state: ClusterState): string[] {
  const priorityOf = (id: string): number => state.serving(state.workloads.all.get(id))[0]!.spec.priority ?? 0;
  const highest = Math.max(...ids.map(priorityOf));
  return ids.filter((id) => priorityOf(id) === highest);
}

/** Returns the workloads of `ids` that are whole, and keep what they need after each failure of the search. */
function findSurvivors(state: ClusterState, search: Search, ids: readonly string[]): string[] {
  const budgets = findBudgets(state);
  const zones = [...liveNodesByZone(state)].filter(([zone, nodes]) => zone && nodes.length < state.liveNodes.size);
  return ids.filter((id) => {
    const workload = state.workloads.all.get(id)!;
    const byNode = Map.groupBy(state.serving(workload), ({ spec }) => spec.nodeName!);
    const countOn = (nodes: readonly string[]) => nodes.reduce((sum, name) => sum + (byNode.get(name)?.length ?? 0), 0);
    const fullest = [...byNode.keys()].sort((a, b) => countOn([b]) - countOn([a])).slice(0, search.failures);
    const lost = Math.max(countOn(fullest), ...zones.map(([, nodes]) => countOn(nodes)));
    const needed = Math.max(1, ...(budgets.get(id) ?? []).map((budget) => budget.needed));
    return workload.serving.size === countWanted(workload, state) && workload.serving.size - lost >= needed;
  });
}
