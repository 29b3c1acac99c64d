/** Describes a pod that a workload wants, and builds the object to create for it. Pure. */
import type { Draft } from '../../../runtime/writes/resource-client.js';
import { controllerRef, type KubeObject, type PodSpec, type PodTemplateSpec } from '../../../schemas/meta/object.js';

export interface PodDraft {
  readonly template: PodTemplateSpec;
  /**
   * What distinguishes the pod from its siblings: a node, an ordinal or an index. Repeated creates for one place result
   * in one pod.
   */
  readonly distinguisher?: string;
  /** An explicit name. If absent, the name is `prefix` plus five characters. */
  readonly name?: string;
  /** Defaults to the owner's name and a hyphen. */
  readonly prefix?: string;
  /** The only node that the pod may run on. The scheduler still binds it. */
  readonly node?: string;
  /** Added to the template's labels. */
  readonly labels?: Readonly<Record<string, string>>;
  /** PersistentVolumeClaim names by volume name. Each replaces a template volume of the same name. */
  readonly claims?: Readonly<Record<string, string>>;
}

export function podOf(owner: KubeObject, draft: PodDraft, name: string): Draft {
  const { labels, annotations, finalizers } = draft.template.metadata ?? {};
  const allLabels = draft.labels ? { ...labels, ...draft.labels } : labels;
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      generateName: draft.prefix ?? `${owner.metadata.name}-`,
      namespace: owner.metadata.namespace,
      ...(allLabels && { labels: allLabels }),
      ...(annotations && { annotations }),
      ...(finalizers && { finalizers }),
      ownerReferences: [controllerRef(owner)],
    },
    spec: specOf(draft),
  };
}

function specOf({ template: { spec = { containers: [] } }, node, claims }: PodDraft): PodSpec {
  const placed = node === undefined ? spec : { ...spec, affinity: onlyOn(node, spec.affinity) };
  return claims ? { ...placed, volumes: withClaims(spec.volumes, claims) } : placed;
}

/**
 * Replaces the required node affinity, which the caller has already evaluated in choosing the node. Preferences and the
 * nodeSelector are kept.
 */
function onlyOn(node: string, affinity: PodSpec['affinity']): PodSpec['affinity'] {
  const matchFields = [{ key: 'metadata.name', operator: 'In' as const, values: [node] }];
  const requiredDuringSchedulingIgnoredDuringExecution = { nodeSelectorTerms: [{ matchFields }] };
  return { ...affinity, nodeAffinity: { ...affinity?.nodeAffinity, requiredDuringSchedulingIgnoredDuringExecution } };
}

function withClaims(volumes: PodSpec['volumes'] = [], claims: Readonly<Record<string, string>>): PodSpec['volumes'] {
  const claimed = Object.entries(claims).map(([name, claimName]) => ({ name, persistentVolumeClaim: { claimName } }));
  return [...claimed, ...volumes.filter(({ name }) => !Object.hasOwn(claims, name))];
}
