/**
 * Builds a ControllerRevision's data: a strategic merge patch that restores its pod template, as `kubectl rollout undo`
 * sends it. Clients compare its bytes with Go's serialization of the template, so it has Go's field order and includes
 * the fields that Go always writes. Pure.
 */
import { cloneJson } from '../../../schemas/meta/clone.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { defaultPodTemplate } from '../../../schemas/kinds/pod/pod-defaults.js';
import type { ControllerRevision, PodTemplateSpec } from '../../../schemas/meta/object.js';
import { withZeroValues } from '../../../schemas/openapi/zero-values.js';
import { POD_TEMPLATE_SCHEMA } from '../../../schemas/kinds/pod/workload-template.js';

type Json = Readonly<Record<string, unknown>>;

/**
 * The fields that Go serializes even when unset, keyed by their parent field. Defaulting adds all other such fields.
 */
const alwaysWritten: Readonly<Record<string, Json>> = {
  httpHeaders: { value: '' },
  iscsi: { lun: 0 },
  sysctls: { value: '' },
  volumeClaimTemplate: { metadata: {} },
};

/** `template` must be in its stored form. */
export function revisionData(template: PodTemplateSpec): Json {
  return { spec: { template: toGoJsonValue({ ...template, $patch: 'replace' }) } };
}

function toGoJsonValue(value: unknown, field = ''): unknown {
  if (Array.isArray(value)) return value.map((item) => toGoJsonValue(item, field));
  if (typeof value !== 'object' || value === null) return value;
  const fields = Object.entries({ ...alwaysWritten[field], ...value });
  const sorted = fields.sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(sorted.map(([name, inner]) => [name, toGoJsonValue(inner, name)]));
}

export function templateOf({ data }: Pick<ControllerRevision, 'data'>): PodTemplateSpec {
  const { $patch: _, ...template } = data.spec?.template ?? {};
  return template;
}

/**
 * Whether two templates are equal after applying the current defaults. A newly added default must not create a
 * revision, which would restart all pods.
 */
export function areTemplatesEquivalent(a: PodTemplateSpec, b: PodTemplateSpec): boolean {
  return deepEqual(withDefaults(a), withDefaults(b));
}

function withDefaults(template: PodTemplateSpec): PodTemplateSpec {
  const copy = cloneJson(template);
  defaultPodTemplate(copy);
  return withZeroValues(copy, POD_TEMPLATE_SCHEMA);
}
