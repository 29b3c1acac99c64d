/** Helpers for plugins that mutate new pods. */
import { ForbiddenError } from '../../schemas/errors.js';
import type { KubeObject, Pod } from '../../schemas/meta/object.js';
import type { WriteKind } from '../../runtime/writes/admission-plugin.js';
import { nameForDenial } from '../../runtime/writes/name-for-denial.js';

export const isNewPod = ({ definition, operation, subresource }: WriteKind): boolean =>
  definition.type === 'pods' && operation === 'CREATE' && subresource === '';

/**
 * Mutates a new pod in place, which is safe because it is not shared yet. A missing spec becomes an empty one, for
 * validation to report.
 */
export function completePod(object: KubeObject, complete: (pod: Pod) => void): KubeObject {
  object['spec'] ??= {};
  complete(object as Pod);
  return object;
}

export function forbidPod(pod: Pod, reason: string): never {
  throw new ForbiddenError({ group: '', resource: 'pods', name: nameForDenial(pod) }, reason);
}
