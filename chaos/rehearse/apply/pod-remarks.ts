/** What a changed object's whole manifest says about its pods, and what the API would warn of. */
import { lastApplied, setLastApplied } from '../../../schemas/apply/last-applied.js';
import type { KindDefinition } from '../../../schemas/kinds/kind.js';
import { referencedConfig } from '../../../schemas/kinds/pod/pod-config-references.js';
import { findUnsupportedFields } from '../../../schemas/kinds/pod/pod-unsupported-fields.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { keyOfObject, type KubeObject, type Pod } from '../../../schemas/meta/object.js';
import { idOf } from '../../../simulator/rehearsal/model/cluster-copy.js';
import type { Doubt } from '../../../simulator/rehearsal/model/doubts.js';
import { PREDICTION, templateOf } from '../../../simulator/rehearsal/model/templates.js';
import { annotate } from '../sanitizer.js';
import { type ChangedField, isWithin } from './changed-fields.js';
import { isHarmless } from './field-rules.js';
import { predictPods } from './predict-pods.js';

/** An object of a built-in type that the manifests change. */
export interface Change {
  readonly definition: KindDefinition;
  readonly next: KubeObject;
  /** Both are absent if the object is new, or was not read. */
  readonly old: KubeObject | undefined;
  readonly fields: readonly ChangedField[] | undefined;
}

interface PodRemarks {
  readonly problems: readonly string[];
  readonly doubts: readonly Doubt[];
  readonly warnings: readonly string[];
}

/** As `ConfigMap/namespace/name` and `Secret/namespace/name`. */
function configOf(object: KubeObject, namespace: string | undefined): Set<string> {
  const spec = templateOf(object)?.spec;
  return spec ? referencedConfig({ metadata: { namespace }, spec } as Pod) : new Set();
}

/** Returns nothing for a manifest that is too malformed for this, which its validation reports. */
export function listUsedNames(kind: 'ConfigMap' | 'Secret', manifest: object, namespace: string): string[] {
  try {
    const keys = [...configOf(manifest as KubeObject, namespace)];
    return keys.filter((key) => key.startsWith(`${kind}/`)).map((key) => key.split('/')[2]!);
  } catch (error) {
    if (error instanceof TypeError) return [];
    throw error;
  }
}

/** Attaches the prediction for a changed template to `sanitized`, whose pods inherit it in a run. */
export function examinePods(
  { next, old }: Change,
  all: readonly Change[],
  sanitized: KubeObject | undefined,
): PodRemarks {
  const [template, before] = [templateOf(next), templateOf(old)];
  if (!template || deepEqual(template, before)) return { problems: [], doubts: [], warnings: [] };
  const used = configOf(next, next.metadata.namespace);
  const isConfigChanged = all
    .filter((it) => used.has(`${it.next.kind}/${keyOfObject(it.next)}`))
    .some(({ fields }) => fields?.some((field) => isWithin(field, ['data', 'binaryData'])) ?? true);
  const { prediction, ...remarks } = predictPods({ id: idOf(next), next: template, old: before, isConfigChanged });
  if (sanitized) annotate(templateOf(sanitized)!, { [PREDICTION]: JSON.stringify(prediction) });
  // No run creates the pods of a CronJob.
  const failure = sanitized ? undefined : prediction.failure;
  return { ...remarks, problems: failure ? [`the next pod of ${idOf(next)} will not work: ${failure.cause}`] : [] };
}

function fitsLastApplied(whole: KubeObject): boolean {
  const object = { ...whole, status: undefined, metadata: {} };
  return lastApplied(setLastApplied(object, object)) !== undefined;
}

/** Leaves out the warnings about what Troupe's nodes lack, if the cluster is another. */
export function listApiWarnings({ definition, next, fields }: Change, isTroupe: boolean): string[] {
  if (fields?.every((field) => isHarmless(next, field))) return [];
  const ofTroupe = isTroupe ? [] : findUnsupportedFields(templateOf(next)).map(({ message }) => message);
  const ofApi = (definition.warningsOf?.(next) ?? []).filter((text) => !ofTroupe.some((it) => text.endsWith(it)));
  return fitsLastApplied(next) ? ofApi : [...ofApi, 'it is too large for `kubectl apply` without --server-side'];
}

/** The API's default replaces a removed count, also if an autoscaler is meant to set it. */
export function warnOfDefaultReplicas({ next, old }: Change, manifest: KubeObject): string[] {
  const [before, after] = [old?.['spec']?.replicas, next['spec']?.replicas];
  const isLowered = manifest['spec']?.replicas === undefined && after < before;
  return isLowered ? [`spec.replicas is removed, so it falls from ${before} to ${after}`] : [];
}
