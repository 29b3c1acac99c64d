/**
 * The logic of Kubernetes' RuntimeClass admission plugin: adds the class's scheduling constraints and overhead to a new
 * pod.
 */
import { ForbiddenError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import type { Pod, Toleration } from '../../meta/object.js';
import { compareQuantities } from '../../meta/quantity.js';
import type { RuntimeClass } from './runtime-class.js';

type ResourceList = Readonly<Record<string, string | number>>;

/**
 * `runtimeClass` is the class that the pod names, or undefined if it does not exist. Mutates `pod.spec` but none of its
 * nested objects. Idempotent. Throws ForbiddenError.
 */
export function admitRuntimeClass({ metadata, spec }: Pod, runtimeClass: RuntimeClass | undefined): void {
  const forbid = (reason: string): never => {
    throw new ForbiddenError({ group: '', resource: 'pods', name: metadata.name ?? '' }, reason);
  };
  const name = spec.runtimeClassName;
  if (name !== undefined && !runtimeClass) forbid(`pod rejected: RuntimeClass ${JSON.stringify(name)} not found`);
  const overhead = runtimeClass?.overhead?.podFixed as ResourceList | undefined;
  if (spec.overhead && !runtimeClass?.overhead)
    forbid('pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead');
  if (spec.overhead && !sameAmounts(spec.overhead as ResourceList, overhead ?? {}))
    forbid("pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead");
  if (overhead) spec.overhead = overhead as Pod['spec']['overhead'];
  const { nodeSelector = {}, tolerations } = runtimeClass?.scheduling ?? {};
  for (const [key, value] of Object.entries(nodeSelector)) {
    const own = spec.nodeSelector?.[key];
    if (own !== undefined && own !== value)
      forbid(
        `conflict: runtimeClass.scheduling.nodeSelector[${key}] = ${value}; pod.spec.nodeSelector[${key}] = ${own}`,
      );
  }
  if (Object.keys(nodeSelector).length > 0) spec.nodeSelector = { ...spec.nodeSelector, ...nodeSelector };
  if (tolerations?.length)
    spec.tolerations = mergeTolerations([...(spec.tolerations ?? []), ...(tolerations as Toleration[])]);
}

function sameAmounts(a: ResourceList, b: ResourceList): boolean {
  const names = Object.keys(a);
  return (
    names.length === Object.keys(b).length &&
    names.every((name) => name in b && compareQuantities(a[name]!, b[name]!) === 0)
  );
}

/** Removes tolerations that another one covers. Of equal ones, the first remains. */
function mergeTolerations(all: readonly Toleration[]): Toleration[] {
  return all.filter(
    (toleration, i) =>
      !all.some((other, j) => i !== j && covers(other, toleration) && (j < i || !covers(toleration, other))),
  );
}

function covers(wide: Toleration, narrow: Toleration): boolean {
  if (deepEqual(wide, narrow)) return true;
  if ((wide.key && wide.key !== narrow.key) || (wide.effect && wide.effect !== narrow.effect)) return false;
  if (wide.effect === 'NoExecute' && wide.tolerationSeconds !== undefined) {
    if (narrow.tolerationSeconds === undefined || narrow.tolerationSeconds > wide.tolerationSeconds) return false;
  }
  if (wide.operator === 'Exists') return true;
  return (
    (wide.operator ?? 'Equal') === 'Equal' &&
    (narrow.operator ?? 'Equal') === 'Equal' &&
    (wide.value ?? '') === (narrow.value ?? '')
  );
}
