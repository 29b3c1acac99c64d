/**
 * ImageRequests: a node in a site pulls with the Secrets that a pod's image request names. Permission to update a pod must
 * not give the use of a Secret, so only controllers may add one.
 */
import type { AdmissionPlugin, AdmissionRequest } from '../../runtime/writes/admission-plugin.js';
import type { Pod } from '../../schemas/meta/object.js';
import { imageRequestOf, REQUEST_ANNOTATION } from '../../schemas/sites/image-pulls.js';
import { forbidPod } from './completed-pod.js';

function check({ object, oldObject }: AdmissionRequest): void {
  const [pod, old] = [object as Pod, oldObject as Pod];
  if (pod.metadata.annotations?.[REQUEST_ANNOTATION] === old.metadata.annotations?.[REQUEST_ANNOTATION]) return;
  const own = new Set(old.spec.imagePullSecrets?.map(({ name }) => name));
  const other = imageRequestOf(pod)?.secrets.find((name) => !own.has(name));
  if (other === undefined) return;
  const advice = "add it to the imagePullSecrets of the workload's template instead";
  forbidPod(pod, `${REQUEST_ANNOTATION} names the Secret ${other}, which the pod does not use: ${advice}`);
}

export const imageRequests: AdmissionPlugin = {
  name: 'ImageRequests',
  isFor: (originator) => originator.class === 'user',
  handles: ({ definition, operation }) => definition.type === 'pods' && operation === 'UPDATE',
  ignoresUpdate: ({ mayChange }) => !mayChange('metadata', 'annotations', REQUEST_ANNOTATION),
  check,
};
