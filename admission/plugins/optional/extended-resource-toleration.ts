/** ExtendedResourceToleration: a pod that requests an extended resource tolerates taints with that resource's name. */
import { isExtendedResource } from '../../../schemas/kinds/resource-names.js';
import type { PodSpec, Toleration } from '../../../schemas/meta/object.js';
import type { AdmissionPlugin } from '../../../runtime/writes/admission-plugin.js';
import { isPodWrite, specOf, withSpec } from './pods.js';

function devicesIn({ containers = [], initContainers = [] }: Partial<PodSpec>): readonly string[] {
  const names = [...containers, ...initContainers].flatMap(({ resources }) => Object.keys(resources?.requests ?? {}));
  return [...new Set(names.filter(isExtendedResource))].sort();
}

const isSame = (key: string) => (toleration: Toleration) =>
  toleration.key === key && toleration.operator === 'Exists' && toleration.effect === 'NoSchedule' && !toleration.value;

export const extendedResourceToleration: AdmissionPlugin = {
  name: 'ExtendedResourceToleration',
  handles: isPodWrite,
  change(request) {
    const spec = specOf(request.object);
    const before: readonly Toleration[] = spec.tolerations ?? [];
    const missing = devicesIn(spec).filter((key) => !before.some(isSame(key)));
    if (missing.length === 0) return undefined;
    const more = missing.map((key): Toleration => ({ key, operator: 'Exists', effect: 'NoSchedule' }));
    return withSpec(request, { tolerations: [...before, ...more] });
  },
};
