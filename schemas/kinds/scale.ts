/** autoscaling/v1 Scale: the view of a workload through its scale subresource. */
import { InvalidError } from '../errors.js';
import { invalid } from '../meta/field-errors.js';
import { type LabelSelector, selectorText } from '../meta/label-selector.js';
import type { KubeObject, ObjectMeta } from '../meta/object.js';
import { AGE_COLUMN, ageCell, column, NAME_COLUMN } from './define-kind.js';
import type { KindDefinition, Subresource } from './kind.js';
import { NOT_NEGATIVE } from './pod/pod-field-rules.js';

export const scaleSchema = 'io.k8s.api.autoscaling.v1.Scale';

/** autoscaling/v1 Scale as a client may send it. */
export interface Scale extends Omit<KubeObject, 'metadata'> {
  metadata: Omit<ObjectMeta, 'resourceVersion'> & { resourceVersion?: string };
}

export const scaleSubresource: Subresource = {
  name: 'scale',
  group: 'autoscaling',
  version: 'v1',
  kind: 'Scale',
  verbs: ['get', 'patch', 'update'],
};

/** The table format for `kubectl get --subresource=scale`. */
export const scaleView: Pick<KindDefinition, 'columns' | 'cells' | 'schema'> = {
  schema: scaleSchema,
  columns: [
    NAME_COLUMN,
    column('Desired', 'replicas is the desired number of instances for the scaled object.', 'integer'),
    column('Available', 'replicas is the actual number of observed instances of the scaled object.', 'integer'),
    AGE_COLUMN,
  ],
  cells: (scale, nowMs) => [
    scale.metadata.name,
    scale['spec']?.replicas ?? 0,
    scale['status']?.replicas ?? 0,
    ageCell(scale, nowMs),
  ],
};

export function scaleMetadata({ name, namespace, uid, resourceVersion, creationTimestamp }: ObjectMeta): ObjectMeta {
  return { name, ...(namespace ? { namespace } : {}), uid, resourceVersion, creationTimestamp };
}

/** A ReplicationController's selector is a plain label map. */
function selectorOf({ kind, spec }: KubeObject): LabelSelector | undefined {
  return kind === 'ReplicationController' ? { matchLabels: spec.selector } : spec.selector;
}

/** The Scale of a workload. */
export function scaleOf(workload: KubeObject): KubeObject {
  const replicas = (workload['spec'] as { replicas?: number }).replicas ?? 0;
  const selector = selectorText(selectorOf(workload));
  return {
    kind: 'Scale',
    apiVersion: 'autoscaling/v1',
    metadata: scaleMetadata(workload.metadata),
    spec: replicas > 0 ? { replicas } : {}, // Go omits a zero.
    status: { replicas: workload['status']?.replicas ?? 0, ...(selector ? { selector } : {}) },
  };
}

/**
 * Returns the workload with the Scale's replicas, sharing all other fields; the same workload if they are unchanged.
 * Throws InvalidError.
 */
export function applyScale(workload: KubeObject, scale: Scale): KubeObject {
  const replicas: number = scale['spec']?.replicas ?? 0;
  if (replicas < 0) {
    const about = { group: 'autoscaling', kind: 'Scale', name: workload.metadata.name };
    throw new InvalidError(about, [invalid('spec.replicas', replicas, NOT_NEGATIVE)]);
  }
  if (workload['spec'].replicas === replicas) return workload;
  return { ...workload, spec: { ...workload['spec'], replicas } };
}
