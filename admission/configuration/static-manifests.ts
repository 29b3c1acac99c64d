/** Parses the `staticManifestsDir` setting of the webhook and policy plugins, and the files in such a directory. */
import { decodeObject } from '../../schemas/encoding/decode-object.js';
import { json } from '../../schemas/encoding/media-types.js';
import { FieldReader } from '../../schemas/encoding/yaml/field-reader.js';
import { readDocuments } from '../../schemas/encoding/yaml/read-documents.js';
import { kindOfObject } from '../../schemas/kind-registry.js';
import { STATIC_SUFFIX } from '../../schemas/kinds/admission/static-names.js';
import { invalid } from '../../schemas/meta/field-errors.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { AdmissionSettingsError, throwIfInvalid } from './admission-configuration.js';

/** The kinds that each plugin's directory may have. */
export const MANIFEST_KINDS: Readonly<Record<string, readonly string[]>> = {
  MutatingAdmissionPolicy: ['MutatingAdmissionPolicy', 'MutatingAdmissionPolicyBinding'],
  MutatingAdmissionWebhook: ['MutatingWebhookConfiguration'],
  ValidatingAdmissionPolicy: ['ValidatingAdmissionPolicy', 'ValidatingAdmissionPolicyBinding'],
  ValidatingAdmissionWebhook: ['ValidatingWebhookConfiguration'],
};

export interface ManifestFile {
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** Returns the directory, if the plugin's configuration names one. Throws AdmissionSettingsError. */
export function parseManifestsDirectory(document: unknown): string | undefined {
  if (document === undefined) return undefined;
  const reader = new FieldReader();
  const fields = reader.fields(document, '', ['apiVersion', 'kind', 'kubeConfigFile', 'staticManifestsDir']);
  const directory = reader.text(fields['staticManifestsDir'], 'staticManifestsDir');
  if (directory && !directory.startsWith('/'))
    reader.reject(invalid('staticManifestsDir', directory, 'must be an absolute file path'));
  throwIfInvalid(reader);
  return directory || undefined;
}

const itemsOf = (value: unknown): readonly unknown[] => {
  const { kind, items } = (value ?? {}) as { kind?: unknown; items?: unknown };
  return typeof kind === 'string' && kind.endsWith('List') && Array.isArray(items) ? items.flatMap(itemsOf) : [value];
};

/** Manifests must work while the API has no objects yet, so they cannot refer to any. */
function findReference({ spec, webhooks = [] }: KubeObject): string | undefined {
  if (spec?.paramKind) return 'spec.paramKind';
  if (spec?.paramRef) return 'spec.paramRef';
  const hasService = (webhooks as { clientConfig: { service?: object } }[]).some((one) => one.clientConfig.service);
  return hasService ? 'clientConfig.service' : undefined;
}

function parseManifest(value: unknown, kinds: readonly string[]): KubeObject {
  const kind = kindOfObject(value ?? {});
  if (!kind || !kinds.includes(kind.kind))
    throw new Error(`expected ${kinds.join(' or ')} of admissionregistration.k8s.io/v1`);
  const object = decodeObject(Buffer.from(JSON.stringify(value)), json, kind, 'Strict').object as KubeObject;
  const name = object.metadata?.name ?? '';
  if (!name.endsWith(STATIC_SUFFIX)) throw new Error(`the name "${name}" must end with "${STATIC_SUFFIX}"`);
  kind.applyDefaults(object);
  const [error] = kind.validate(object);
  if (error) throw new Error(`${kind.kind} "${name}" is invalid: ${error.field}: ${error.message}`);
  const reference = findReference(object);
  if (reference) throw new Error(`${kind.kind} "${name}": ${reference} is not supported for static manifests`);
  return object;
}

/** Returns the objects sorted by name, which is the order in which they run. Throws AdmissionSettingsError. */
export function parseManifests(files: readonly ManifestFile[], kinds: readonly string[]): readonly KubeObject[] {
  const objects = new Map<string, KubeObject>();
  for (const { name, bytes } of files) {
    try {
      for (const item of readDocuments(bytes).flatMap(({ value }) => itemsOf(value))) {
        const object = parseManifest(item, kinds);
        const id = `${object.kind} "${object.metadata.name}"`;
        if (objects.has(id)) throw new Error(`duplicate ${id}`);
        objects.set(id, object);
      }
    } catch (error) {
      throw new AdmissionSettingsError(`${name}: ${(error as Error).message}`);
    }
  }
  for (const [id, { spec }] of objects)
    if (spec?.policyName && !objects.has(`${kinds[0]} "${spec.policyName}"`))
      throw new AdmissionSettingsError(`${id} references policy "${spec.policyName}", which is not in the directory`);
  return [...objects.values()].sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
}
