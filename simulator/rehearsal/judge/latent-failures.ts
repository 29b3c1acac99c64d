/** Finds the workloads whose next pod cannot start after an apply, although none has to start now. Pure. */
import { idOf, idOfConfigMap, type ObjectStep } from '../model/cluster-copy.js';
import { nextPodOf, predictionOf, templateOf } from '../model/templates.js';
import type { Workload } from '../model/workloads.js';
import { findMissingKey } from '../run/kubelets.js';
import type { Run } from '../run/run.js';

export function findLatentFailures({ state }: Run, step: ObjectStep): string[] {
  const applied = new Set(step.objects.map(idOf));
  const wasApplied = ([source]: [string, unknown]) => applied.has(idOfConfigMap(source.replace('ConfigMap ', '')));
  const appliedKeys = Object.fromEntries(Object.entries(step.keys).filter(wasApplied));
  const findCause = ({ id, object }: Workload): string | undefined => {
    const keys = applied.has(id) ? step.keys : appliedKeys;
    return predictionOf(templateOf(object))?.failure?.cause ?? findMissingKey(nextPodOf(object), keys);
  };
  return [...state.workloads.all.values()]
    .filter((it) => it.object && it.kind !== 'Job' && it.kind !== 'Pod' && it.serving.size === it.pods.size)
    .flatMap((workload) => {
      const cause = findCause(workload);
      return cause ? [`the next pod of ${workload.id} will not work: ${cause}`] : [];
    });
}
