/** Builds the ReplicaSet for a Deployment's pod template. Pure. */
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { controllerRef, type Deployment, type PodTemplateSpec, type ReplicaSet } from '../../../schemas/meta/object.js';
import { newestAnnotations, withSizes } from './revision-annotations.js';
import { maxSurgeOf, replicasOf } from './rollout-math.js';
import { inFormOf } from '../../../schemas/openapi/zero-values.js';
import { POD_TEMPLATE_SCHEMA } from '../../../schemas/kinds/pod/workload-template.js';

const HASH_LABEL = 'pod-template-hash';

/** Compares two templates, ignoring the `pod-template-hash` label and the zero values that a client may send back. */
export function sameTemplate(a: PodTemplateSpec | undefined, b: PodTemplateSpec | undefined): boolean {
  return deepEqual(withoutHash(inFormOf(a, b, POD_TEMPLATE_SCHEMA)), withoutHash(b));
}

function withoutHash(template: PodTemplateSpec | undefined): unknown {
  if (!template?.metadata?.labels?.[HASH_LABEL]) return template;
  const { [HASH_LABEL]: _, ...labels } = template.metadata.labels;
  return { ...template, metadata: { ...template.metadata, labels } };
}

/** Returns a ReplicaSet for the current template, with 0 replicas. */
export function newReplicaSet(deployment: Deployment, hash: string, revision: bigint): ReplicaSet {
  const template = deployment.spec?.template ?? {};
  const labels = { ...template.metadata?.labels, [HASH_LABEL]: hash };
  const desired = replicasOf(deployment);
  const annotations = newestAnnotations(deployment, undefined, revision);
  const { minReadySeconds, selector } = deployment.spec ?? {};
  return {
    apiVersion: 'apps/v1',
    kind: 'ReplicaSet',
    metadata: {
      name: `${deployment.metadata.name}-${hash}`,
      namespace: deployment.metadata.namespace,
      labels,
      annotations: withSizes(annotations, desired, desired + maxSurgeOf(deployment)),
      ownerReferences: [controllerRef(deployment)],
    },
    spec: {
      replicas: 0,
      ...(minReadySeconds ? { minReadySeconds } : {}),
      selector: { ...selector, matchLabels: { ...selector?.matchLabels, [HASH_LABEL]: hash } },
      template: { ...template, metadata: { ...template.metadata, labels } },
    },
  } as unknown as ReplicaSet;
}
