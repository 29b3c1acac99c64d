/** DefaultTolerationSeconds: by default, a pod tolerates a not-ready or unreachable node for five minutes. */
import type { KubeObject, Pod, Toleration } from '../../schemas/meta/object.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import { completePod } from './completed-pod.js';

const EVICTION_SECONDS = 300;

export const defaultTolerationSeconds: AdmissionPlugin = {
  name: 'DefaultTolerationSeconds',
  handles: ({ definition, operation, subresource }) =>
    definition.type === 'pods' && subresource === '' && (operation === 'CREATE' || operation === 'UPDATE'),
  ignoresUpdate: ({ mayChange }) => !mayChange('spec'),
  change: ({ operation, object }) =>
    object && (operation === 'CREATE' ? completePod(object, addDefaultTolerations) : withTolerations(object)),
};

/** Mutates the pod in place. Idempotent. */
export function addDefaultTolerations({ spec }: Pod): void {
  const missing = missingOf(spec.tolerations);
  if (missing.length > 0) spec.tolerations = [...(spec.tolerations ?? []), ...missing];
}

/** Copies on change, because the object of an update is shared. */
function withTolerations(object: KubeObject): KubeObject {
  const tolerations: readonly Toleration[] | undefined = object['spec']?.tolerations;
  const missing = missingOf(tolerations);
  if (missing.length === 0) return object;
  return { ...object, spec: { ...object['spec'], tolerations: [...(tolerations ?? []), ...missing] } };
}

const missingOf = (tolerations: readonly Toleration[] = []): Toleration[] =>
  ['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable']
    .filter((key) => !tolerates(tolerations, key))
    .map((key) => ({ key, operator: 'Exists', effect: 'NoExecute', tolerationSeconds: EVICTION_SECONDS }));

function tolerates(tolerations: readonly Toleration[], key: string): boolean {
  return tolerations.some(
    (toleration) =>
      (!toleration.key || toleration.key === key) && (!toleration.effect || toleration.effect === 'NoExecute'),
  );
}
