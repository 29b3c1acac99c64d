/** Finds the pod template, the selector and the claims of any kind of workload. Pure. */
import type { ReservedPods } from '../../../../schemas/federation/bid.js';
import type { Manifest } from '../../../../schemas/federation/work.js';
import { scalePathsOf, valueAtPath } from '../../../../schemas/kinds/custom-scale.js';
import type { KindDefinition } from '../../../../schemas/kinds/kind.js';
import { type LabelSelector, validateLabelSelector } from '../../../../schemas/meta/label-selector.js';
import type { KubeObject, PodTemplateSpec } from '../../../../schemas/meta/object.js';
import { normalizeObject } from '../../../../schemas/openapi/structural.js';

export const templatePathOf = (kind: KindDefinition): string =>
  scalePathsOf(kind)?.podTemplatePath ??
  (kind.type === 'cronjobs.batch' ? '.spec.jobTemplate.spec.template' : '.spec.template');

/** Undefined if a custom resource has no valid one, which its schema may allow. */
function templateOf(kind: KindDefinition, manifest: Manifest): PodTemplateSpec | undefined {
  let template = valueAtPath(manifest, templatePathOf(kind));
  if (kind.custom) {
    const checked = normalizeObject({ template }, 'io.k8s.api.core.v1.PodTemplate', 'Ignore');
    template = checked.error ? undefined : valueAtPath(checked.object, '.template');
  }
  return valueAtPath(template, '.spec.containers') ? (template as PodTemplateSpec) : undefined;
}

export function podsOf(kind: KindDefinition, manifest: Manifest): ReservedPods | undefined {
  const [template, own] = [templateOf(kind, manifest), valueAtPath(manifest, '.spec.selector')];
  if (!template) return undefined;
  if (kind.type === 'replicationcontrollers') return { template, selector: { matchLabels: own } as LabelSelector };
  const named = { matchLabels: { 'job-name': manifest.metadata.name } };
  if (!kind.custom) return { template, selector: (own as LabelSelector | undefined) ?? named };
  // Without labels, no pod can be recognized as the workload's, so its reservation counts in full until it expires.
  const selector = { matchLabels: template.metadata?.labels ?? {} };
  const isUsable = Object.keys(selector.matchLabels).length > 0 && validateLabelSelector(selector, '').length === 0;
  return { template, selector: isUsable ? selector : named };
}

/** The claims that the pods mount by name. */
export const sharedClaimsOf = (kind: KindDefinition, manifest: Manifest): string[] =>
  (templateOf(kind, manifest)?.spec?.volumes ?? []).flatMap((volume) => volume.persistentVolumeClaim?.claimName ?? []);

/** The claims of a StatefulSet's first pod, if they outlive the StatefulSet. */
export function retainedClaimsOf({ type }: KindDefinition, manifest: Manifest): string[] {
  const { metadata, spec } = manifest as KubeObject;
  if (type !== 'statefulsets.apps' || spec.persistentVolumeClaimRetentionPolicy?.whenDeleted === 'Delete') return [];
  const pod = `${metadata.name}-${spec.ordinals?.start ?? 0}`;
  return (spec.volumeClaimTemplates ?? []).map((claim: KubeObject) => `${claim.metadata?.name}-${pod}`);
}
