/** Reduces objects to the fields that a copy keeps. Pure. */
import { createHash } from 'node:crypto';
import { revisionData } from '../../actors/controllers/workloads/revision-data.js';
import { lastApplied, setLastApplied } from '../../schemas/apply/last-applied.js';
import { ROOT_CA_CONFIG_MAP } from '../../schemas/kinds/core/bootstrap-objects.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { defaultPodTemplate } from '../../schemas/kinds/pod/pod-defaults.js';
import { cloneJson } from '../../schemas/meta/clone.js';
import { apiVersionOf } from '../../schemas/meta/group-version.js';
import type { KubeObject, PersistentVolume, Pod, PodSpec, PodTemplateSpec } from '../../schemas/meta/object.js';
import { isJsonObject } from '../../schemas/patch/json-value.js';
import { isStoredType, REQUIRES } from '../../simulator/rehearsal/model/cluster-copy.js';
import { COPIED_FIELDS, METADATA, type Shape, TEMPLATE } from './copied-fields.js';

/**
 * Distinguishes templates that differ only in removed fields. It is a serial number, because a hash would let a reader
 * of the copy test guesses of a password.
 */
const TEMPLATE_ID = 'troupe-rehearsal/template';
/** The fields of a pod's volume whose behavior is simulated, or is the same on every node. */
const PLAIN_VOLUME =
  /^(name|emptyDir|configMap|secret|projected|downwardAPI|image|hostPath|nfs|ephemeral|persistentVolumeClaim)$/;

export class Sanitizer {
  readonly #templateIds = new Map<string, string>();

  /** Templates from sanitizers with different prefixes are never equal. */
  constructor(private readonly prefix = '') {}

  /** Does not modify `object`. */
  sanitize(definition: KindDefinition, object: KubeObject): KubeObject {
    const { type, kind } = definition;
    const [shape, apiVersion] = [{ metadata: METADATA, ...COPIED_FIELDS[type] }, apiVersionOf(definition)];
    const kept = { apiVersion, kind, ...(pick(object, shape, (it) => this.#template(it)) as object) } as KubeObject;
    if (!isStoredType(type)) return kept;
    if (type === 'pods') annotate(kept, requirementsOf((object as Pod).spec));
    if (type === 'persistentvolumes') replaceSource(kept as PersistentVolume, object as PersistentVolume);
    definition.applyDefaults(kept);
    // `apply` needs to know which of the kept fields the last manifest had.
    const last = lastApplied(object);
    return last ? setLastApplied(kept, { metadata: {}, ...(pick(last, shape) as object) }) : kept;
  }

  #template(template: PodTemplateSpec): PodTemplateSpec {
    const whole = cloneJson({ metadata: { annotations: template.metadata?.annotations ?? {} }, spec: template.spec });
    defaultPodTemplate(whole);
    const digest = createHash('sha256')
      .update(JSON.stringify(revisionData(whole)))
      .digest('base64');
    if (!this.#templateIds.has(digest)) this.#templateIds.set(digest, this.prefix + this.#templateIds.size);
    const kept = pick(template, TEMPLATE) as PodTemplateSpec;
    annotate(kept, { [TEMPLATE_ID]: this.#templateIds.get(digest)!, ...requirementsOf(template.spec) });
    defaultPodTemplate(kept);
    return kept;
  }
}

function pick(value: unknown, shape: Shape, onTemplate?: (template: PodTemplateSpec) => unknown): unknown {
  if (shape === true) return cloneJson(value);
  if (Array.isArray(value)) return value.map((item) => pick(item, shape, onTemplate));
  if (!isJsonObject(value)) return undefined;
  if (shape === 'template') return onTemplate ? onTemplate(value) : pick(value, TEMPLATE);
  const kept: Record<string, unknown> = {};
  for (const name in value) {
    if (!Object.hasOwn(shape, name) || value[name] === null) continue;
    const inner = pick(value[name], shape[name]!, onTemplate);
    if (inner !== undefined && (name !== 'annotations' || Object.keys(inner as object).length > 0)) kept[name] = inner;
  }
  return kept;
}

export function annotate(object: Pick<PodTemplateSpec, 'metadata'>, added: Record<string, string> | undefined): void {
  if (added) object.metadata = { ...object.metadata, annotations: { ...object.metadata?.annotations, ...added } };
}

/** A volume's handle and options can hold credentials, but it is invalid without a source. */
function replaceSource({ metadata, spec }: PersistentVolume, { spec: original }: PersistentVolume): void {
  if (spec.csi) spec.csi.volumeHandle = metadata.name;
  else if (original.hostPath || original.local || original.nfs) spec.hostPath = { path: '/removed' };
  else spec.csi = { driver: 'in-tree', volumeHandle: metadata.name }; // Such a disk also attaches to one node.
}

type Reference = { name?: string; secretName?: string; optional?: boolean; key?: string; items?: { key?: string }[] };

function requirementsOf(spec: Partial<PodSpec> = {}): Record<string, string> | undefined {
  const found = new Set<string>();
  const add = (ConfigMap: Reference | undefined, Secret: Reference | undefined) => {
    for (const [kind, reference] of Object.entries({ ConfigMap, Secret })) {
      if (!reference || reference.optional || (kind === 'ConfigMap' && reference.name === ROOT_CA_CONFIG_MAP)) continue;
      const name = reference.name ?? reference.secretName;
      found.add(`${kind}/${name}`);
      for (const { key } of reference.items ?? [reference]) if (key) found.add(`Key/${key} of ${kind} ${name}`);
    }
  };
  for (const { env, envFrom, image, imagePullPolicy } of [...(spec.containers ?? []), ...(spec.initContainers ?? [])]) {
    if (imagePullPolicy === 'Never') found.add(`Image/${image}`);
    for (const { valueFrom } of env ?? []) add(valueFrom?.configMapKeyRef, valueFrom?.secretKeyRef);
    for (const { configMapRef, secretRef } of envFrom ?? []) add(configMapRef, secretRef);
  }
  for (const volume of spec.volumes ?? []) {
    for (const type in volume) if (!PLAIN_VOLUME.test(type)) found.add(`Volume/${type}`);
    for (const { configMap, secret } of [volume, ...(volume.projected?.sources ?? [])]) add(configMap, secret);
  }
  return found.size > 0 ? { [REQUIRES]: [...found].join(',') } : undefined;
}
