/** Merges a manifest with the live object as `kubectl apply` does, and validates the result as the API does. Pure. */
import type { ApiObject } from '../../../client/session.js';
import { difference, EMPTY, type FieldSet, setOfPath, union } from '../../../schemas/apply/field-set.js';
import { valuesOf } from '../../../schemas/apply/kind-fields.js';
import { lastApplied } from '../../../schemas/apply/last-applied.js';
import { type ManagedEntry, readClientManagedFields } from '../../../schemas/apply/managed-fields.js';
import { merged } from '../../../schemas/apply/merge.js';
import { ownFieldsOf } from '../../../schemas/apply/own-fields.js';
import { withoutFields } from '../../../schemas/apply/remove-fields.js';
import { decodeObject } from '../../../schemas/encoding/decode-object.js';
import { json } from '../../../schemas/encoding/media-types.js';
import { BadRequestError, InvalidError } from '../../../schemas/errors.js';
import type { KindDefinition } from '../../../schemas/kinds/kind.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { isStoredType } from '../../../simulator/rehearsal/model/cluster-copy.js';
import { fieldsToPrune } from '../../../client/apply/pruned-fields.js';
import { COPIED_FIELDS } from '../copied-fields.js';
import { type ChangedField, findChangedFields, isWithin } from './changed-fields.js';

/** The API server sets these, whatever a manifest says. */
const SERVER_FIELDS = [
  'apiVersion',
  'kind',
  'status',
  'metadata.annotations.kubectl.kubernetes.io/last-applied-configuration',
  ...['creationTimestamp', 'generation', 'managedFields', 'resourceVersion', 'uid'].map((name) => `metadata.${name}`),
];
/** The field managers of Helm and Flux, and those of server-side apply with kubectl, Flux and Argo CD. */
const HELM_MANAGERS = ['helm', 'helm-controller'];
const APPLIERS = ['kubectl', 'kustomize-controller', 'argocd-controller'];
/** Helm owns these maps because of the entries that it adds, but others have entries in them too. */
const SHARED_MAPS = ['f:labels', 'f:annotations'].map((name) => setOfPath('f:metadata', name)).reduce(union);

const decode = (definition: KindDefinition, value: object, mode: 'Strict' | 'Ignore') =>
  decodeObject(Buffer.from(JSON.stringify(value)), json, definition, mode).object as KubeObject;

/** Returns a live object in the form of `mergeManifest`'s result. */
export function normalize(definition: KindDefinition, live: KubeObject, { apiVersion, kind }: ApiObject): KubeObject {
  const object = decode(definition, { ...live, apiVersion, kind }, 'Ignore');
  definition.applyDefaults(object);
  return object;
}

export const isUserField = (field: ChangedField): boolean => !isWithin(field, SERVER_FIELDS);

export const findUserChanges = (before: object, after: object): ChangedField[] =>
  findChangedFields(before, after).filter(isUserField);

/** Returns the entries of the tools that remove a field which they have set once their manifest lacks it. */
export function findInstallers(live: KubeObject): ManagedEntry[] {
  const { managedFields } = live.metadata;
  if (lastApplied(live) || !Array.isArray(managedFields)) return [];
  const isInstaller = ({ manager, operation, subresource }: ManagedEntry): boolean =>
    !subresource && (HELM_MANAGERS.includes(manager) || (operation === 'Apply' && APPLIERS.includes(manager)));
  return (readClientManagedFields(managedFields) ?? []).filter(isInstaller);
}

function droppedByInstallers(definition: KindDefinition, live: KubeObject, manifest: ApiObject): FieldSet {
  const owned = findInstallers(live).map(({ fields }) => fields);
  return difference(owned.reduce(union, EMPTY), union(ownFieldsOf(manifest, valuesOf(definition)), SHARED_MAPS));
}

/** kubectl adds an annotation to each manifest, so it never removes those of others. */
const asSent = (manifest: ApiObject): ApiObject => ({
  ...manifest,
  metadata: { ...manifest.metadata, annotations: manifest.metadata.annotations ?? {} },
});

/** Throws a StatusError for an unknown field, a wrong type or an outdated manifest. */
export function mergeManifest(
  definition: KindDefinition,
  manifest: ApiObject,
  live: KubeObject | undefined,
): KubeObject {
  let object = decode(definition, manifest, 'Strict');
  if (live) {
    for (const field of ['uid', 'resourceVersion'] as const)
      if (object.metadata[field] && live.metadata[field] && object.metadata[field] !== live.metadata[field])
        throw new BadRequestError(`its metadata.${field} is out of date; remove it from the manifest`);
    const [{ dropped, excluded }, values] = [fieldsToPrune(live, asSent(manifest), definition), valuesOf(definition)];
    const removed = union(union(dropped, excluded), droppedByInstallers(definition, live, manifest));
    object = decode(definition, merged<ApiObject>(withoutFields(live, removed, values), manifest, values), 'Ignore');
  }
  definition.applyDefaults(object);
  return object;
}

/** A run validates the fields that a copy keeps. Outside the group `apps`, admission completes the others. */
function validateStored(definition: KindDefinition, object: KubeObject, old: KubeObject | undefined) {
  const ofUpdate = old && definition.type === 'configmaps' ? (definition.validateUpdate?.(object, old) ?? []) : [];
  return [...ofUpdate, ...definition.validate(object)].filter(
    ({ field }) =>
      definition.group === 'apps' ||
      /containers|volumes|annotations|data|immutable/i.test(field.replace('metadata', '')),
  );
}

/** Throws an InvalidError. `old` is the whole live object, if it was read. */
export function validateMerged(definition: KindDefinition, object: KubeObject, old: KubeObject | undefined): void {
  const errors =
    definition.type in COPIED_FIELDS && isStoredType(definition.type)
      ? validateStored(definition, object, old)
      : [...((old && definition.validateUpdate?.(object, old)) ?? []), ...definition.validate(object)];
  if (errors.length > 0) throw new InvalidError({ ...definition, name: object.metadata.name }, errors);
}

/** Throws a StatusError. The live Secret may have the keys that its type requires. */
export function validateSecret(definition: KindDefinition, manifest: ApiObject): void {
  const secret = mergeManifest(definition, manifest, undefined);
  const errors = definition.validate(secret).filter(({ reason }) => reason !== 'FieldValueRequired');
  if (errors.length > 0) throw new InvalidError({ ...definition, name: secret.metadata.name }, errors);
}
