/** Finds the workloads whose next pod cannot start after a change, although none has to start now. Pure. */
import { idOf, idOfConfigMap, type ObjectStep, requiredKeys } from '../model/cluster-copy.js';
import { nextPodOf, predictionOf, templateOf } from '../model/templates.js';
import type { Workload } from '../model/workloads.js';
import { findMissingKey } from '../run/kubelets.js';
import type { Run } from '../run/run.js';

export function findLatentFailures({ state }: Run, step: ObjectStep): string[] {
  const findCause = step.action === 'apply' ? causeAfterApply(step) : causeAfterDeletion(step);
  return [...state.workloads.all.values()]
    .filter((it) => it.object && !it.isDeleted && !['Job', 'Pod'].includes(it.kind) && it.serving.size === it.pods.size)
    .flatMap((workload) => {
      const cause = findCause(workload);
      return cause ? [`the next pod of ${workload.id} will not work: ${cause}`] : [];
    });
}

type CauseFinder = (workload: Workload) => string | undefined;

function causeAfterApply(step: ObjectStep): CauseFinder {
  const applied = new Set(step.objects.map(idOf));
  const wasApplied = ([source]: [string, unknown]) => applied.has(idOfConfigMap(source.replace('ConfigMap ', '')));
  const appliedKeys = Object.fromEntries(Object.entries(step.keys).filter(wasApplied));
  return ({ id, object }) => {
    const keys = applied.has(id) ? step.keys : appliedKeys;
    return predictionOf(templateOf(object))?.failure?.cause ?? findMissingKey(nextPodOf(object), keys);
  };
}

function causeAfterDeletion(step: ObjectStep): CauseFinder {
  const deleted = new Set(step.objects.map(idOf));
  return ({ object }) => {
    const missing = requiredKeys(nextPodOf(object), 'ConfigMap').find((key) => deleted.has(idOfConfigMap(key)));
    return missing && `ConfigMap ${missing} does not exist`;
  };
}
