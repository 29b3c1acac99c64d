/**
 * SparePods: only the healing controller makes a pod a spare. A spare uses no quota, and Services and NetworkPolicies
 * select it by the labels in its annotation, which no policy for labels would see.
 */
import type { AdmissionPlugin, AdmissionRequest } from '../../runtime/writes/admission-plugin.js';
import type { KubeObject, Pod } from '../../schemas/meta/object.js';
import { HEALING_CONTROLLER, isSpare, PRIMARY_ANNOTATION, SPARE_LABEL } from '../../schemas/kinds/pod/spares.js';
import { forbidPod } from './completed-pod.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';

const markOf = (pod: KubeObject | undefined): string | undefined =>
  pod && isSpare(pod.metadata) ? (pod.metadata.annotations?.[PRIMARY_ANNOTATION] ?? '') : undefined;

const copiedPartsOf = ({ metadata, spec: { containers, initContainers = [] } }: Pod): readonly unknown[] => [
  metadata.labels,
  ...[...containers, ...initContainers].map(({ image }) => image),
];

function check({ object, oldObject, subresource }: AdmissionRequest): void {
  if (markOf(object) !== markOf(oldObject))
    forbidPod(object as Pod, `only a Site sets ${SPARE_LABEL} and ${PRIMARY_ANNOTATION}: leave them as they were`);
  if (!oldObject || !isSpare(oldObject.metadata)) return;
  if (subresource === 'resize' || !deepEqual(copiedPartsOf(object as Pod), copiedPartsOf(oldObject as Pod)))
    forbidPod(
      object as Pod,
      'a spare follows the labels, images and resources of its primary: change that pod instead',
    );
}

export const sparePods: readonly AdmissionPlugin[] = [
  {
    name: 'SparePods',
    // Other controllers copy users' templates.
    isFor: (originator) => originator.class === 'user' || !originator.username.endsWith(`:${HEALING_CONTROLLER}`),
    handles: ({ definition, operation, subresource }) =>
      definition.type === 'pods' && operation === 'CREATE' && subresource === '',
    canSkip: ({ object }) => markOf(object) === undefined,
    check,
  },
  {
    name: 'SparePodUpdates',
    isFor: (originator) => originator.class === 'user',
    handles: ({ definition, operation }) => definition.type === 'pods' && operation === 'UPDATE',
    ignoresUpdate: ({ subresource, mayChange }) =>
      subresource !== 'resize' &&
      !mayChange('spec') &&
      !mayChange('metadata', 'labels') &&
      !mayChange('metadata', 'annotations', PRIMARY_ANNOTATION),
    check,
  },
];
