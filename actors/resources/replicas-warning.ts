/**
 * Warns a client that changes `spec.replicas` of an autoscaled object. Repeatedly applying a manifest with `replicas`
 * undoes the autoscaler's work. Pure.
 */
import { parseManagedFields } from '../../schemas/apply/managed-fields.js';
import type { KubeObject } from '../../schemas/meta/object.js';

/** The autoscaler's field manager. No other controller writes through the scale subresource. */
const AUTOSCALER = 'kube-controller-manager';
const WARNING =
  'spec.replicas: this field is managed by an autoscaler; remove it from the applied manifest, or the two will keep overwriting each other';
const NONE: readonly string[] = [];

/** `managers` is the previous object's managedFields. */
export function replicasWarnings(
  next: KubeObject,
  previous: KubeObject,
  managers: string,
  writer: string | undefined,
): readonly string[] {
  if (next['spec']?.replicas === previous['spec']?.replicas || writer === AUTOSCALER) return NONE;
  const isAutoscaled = parseManagedFields(managers).some(
    ({ manager, subresource, fields }) =>
      manager === AUTOSCALER && subresource === 'scale' && fields.fields.get('f:spec')?.fields.has('f:replicas'),
  );
  return isAutoscaled ? [WARNING] : NONE;
}
