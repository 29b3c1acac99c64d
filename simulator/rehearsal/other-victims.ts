/** Finds the workloads that a cluster may preempt instead of a run's victims. Seeds do not vary that choice. Pure. */
import type { Pod } from '../../schemas/meta/object.js';
import type { Workload } from './model/workloads.js';
import type { Run } from './run/run.js';

/** Another victim can preempt in turn, or leave less room, so any pod below one that needed a node is at risk. */
export function findPossibleVictims({ initial, state }: Run): Workload[] {
  const workloads = [...initial.workloads.all.values()];
  const podsOf = ({ pods }: Workload): Pod[] => [...pods.values()];
  const bound = new Set(workloads.flatMap(podsOf).flatMap(({ metadata, spec }) => (spec.nodeName ? metadata.uid : [])));
  const unbound = [...state.workloads.all.values()].flatMap(podsOf).filter(({ metadata }) => !bound.has(metadata.uid));
  const highest = Math.max(...new Set(unbound.map(({ spec }) => spec.priority ?? 0)));
  return workloads.filter((it) => podsOf(it).some(({ spec }) => (spec.priority ?? 0) < highest));
}
