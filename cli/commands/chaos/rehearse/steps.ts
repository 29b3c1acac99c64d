/** Builds steps from a command's arguments. Pure. Each function throws a one-line Error for a wrong argument. */
import type { ApiObject } from '../../../../client/session.js';
import { union } from '../../../../schemas/apply/field-set.js';
import { valuesOf } from '../../../../schemas/apply/kind-fields.js';
import { setLastApplied } from '../../../../schemas/apply/last-applied.js';
import { merged } from '../../../../schemas/apply/merge.js';
import { withoutFields } from '../../../../schemas/apply/remove-fields.js';
import { decodeObject } from '../../../../schemas/encoding/decode-object.js';
import { json } from '../../../../schemas/encoding/media-types.js';
import { BadRequestError, InvalidError, StatusError } from '../../../../schemas/errors.js';
import { kindOfObject, kinds } from '../../../../schemas/kind-registry.js';
import type { KindDefinition } from '../../../../schemas/kinds/kind.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import { compileLabelSelector } from '../../../../schemas/meta/label-selector.js';
import { keyOf, keyOfObject, type KubeObject } from '../../../../schemas/meta/object.js';
import {
  type ClusterCopy,
  isAdmissionType,
  type NodeStep,
  objectsOf,
  type ObjectStep,
} from '../../../../simulator/rehearsal/model/cluster-copy.js';
import { fieldsToPrune } from '../../k/pruned-fields.js';
import { COPIED_FIELDS } from './copied-fields.js';
import type { Sanitizer } from './sanitizer.js';

export interface Source {
  readonly copy: ClusterCopy;
  /** For objects that name none. */
  readonly namespace: string;
  readonly sanitizer: Sanitizer;
  /** The unsanitized objects that the manifests may change, by `type key`. A saved copy has none. */
  readonly originals: ReadonlyMap<string, KubeObject>;
}

const isSimulated = ({ type }: KindDefinition): boolean => type in COPIED_FIELDS && !isAdmissionType(type);
const find = (copy: ClusterCopy, type: string, key: string): KubeObject | undefined =>
  objectsOf(copy, type).find((object) => keyOfObject(object) === key);

export function nodeStep(
  copy: ClusterCopy,
  action: NodeStep['action'],
  words: readonly string[],
  selector?: string,
): NodeStep {
  const names = words.map((word) => word.replace(/^nodes?\//, '')); // As from `kubectl get -o name`.
  if (names.length > 0 === !!selector?.trim()) throw new Error('specify either the names of nodes or -l SELECTOR');
  const missing = names.find((name) => !find(copy, 'nodes', name));
  if (missing !== undefined) throw new Error(`node ${missing} does not exist`);
  const matches = selector?.trim() && compileLabelSelector(selector);
  const nodes = objectsOf(copy, 'nodes')
    .filter(({ metadata }) => (matches ? matches(metadata.labels) : names.includes(metadata.name)))
    .map(keyOfObject);
  if (nodes.length === 0) throw new Error(`no node matches ${selector}`);
  const what = matches ? `the nodes with ${selector}` : nodes.join(', ');
  return { action, title: `${action === 'drain' ? 'Draining' : 'Losing'} ${what}`, nodes };
}

/** `words` are `TYPE NAME…` or `TYPE/NAME…`. */
export function deleteStep({ copy, namespace }: Source, words: readonly string[]): ObjectStep {
  const targets = words[0]!.includes('/') ? words : words.slice(1).map((name) => `${words[0]}/${name}`);
  if (targets.length === 0 || targets.some((target) => !/^[^/]+\/[^/]+$/.test(target)))
    throw new Error('specify TYPE NAME or TYPE/NAME, e.g. deployment web');
  const objects = [...new Set(targets)].map((target) => {
    const [word = '', name = ''] = target.split('/');
    const kind = kinds.find((it) =>
      [it.type, it.plural, it.singular, `${it.singular}.${it.group}`, ...it.shortNames].includes(word.toLowerCase()),
    );
    if (!kind || !isSimulated(kind)) throw new Error(`the type ${word} is unknown or is not simulated`);
    if (copy.unreadable.includes(kind.type)) throw new Error(`${kind.type} could not be listed`);
    const key = keyOf(kind.namespaced ? namespace : undefined, name);
    const object = find(copy, kind.type, key);
    if (!object) throw new Error(`${kind.singular} ${key} does not exist`);
    return object;
  });
  return { action: 'delete', title: `Deleting ${targets.join(', ')}`, objects, skipped: [], refusals: [] };
}

export function applyStep(source: Source, manifests: readonly ApiObject[], title: string): ObjectStep {
  const [objects, skipped, refusals] = [[] as KubeObject[], [] as string[], [] as string[]];
  const seen = new Set<string>();
  for (const manifest of manifests) {
    const [{ kind, metadata }, definition] = [manifest, kindOfObject(manifest)];
    if (!metadata.name) throw new Error(`a ${kind} has no metadata.name`);
    const namespace = definition?.namespaced ? metadata.namespace || source.namespace : undefined;
    const key = keyOf(namespace, metadata.name);
    if (!definition) {
      skipped.push(`${manifest.apiVersion} ${kind} ${keyOfObject(manifest)}`);
      continue;
    }
    const id = `${definition.type} ${key}`;
    if (seen.has(id)) skipped.push(`the merge of several manifests of ${kind} ${key}`);
    seen.add(id);
    const original = source.originals.get(id);
    const live = original ?? (isSimulated(definition) ? find(source.copy, definition.type, key) : undefined);
    if (live && !original && metadata.resourceVersion)
      skipped.push(`the check of the resourceVersion of ${kind} ${key}`);
    try {
      const next = mergeManifest(
        definition,
        { ...manifest, metadata: { ...metadata, ...(namespace && { namespace }) } },
        live,
      );
      if (original && isUnchanged(definition, original, next)) continue;
      if (isSimulated(definition)) objects.push(source.sanitizer.sanitize(definition, next));
      else skipped.push(`${kind} ${key}`);
    } catch (error) {
      if (!(error instanceof StatusError)) throw error;
      refusals.push(`${kind} ${key} is refused: ${error.message}`);
    }
  }
  return { action: 'apply', title, objects, skipped, refusals };
}

const decode = (definition: KindDefinition, value: object, mode: 'Strict' | 'Ignore') =>
  decodeObject(Buffer.from(JSON.stringify(value)), json, definition, mode).object as KubeObject;

function isUnchanged(definition: KindDefinition, original: KubeObject, next: KubeObject): boolean {
  // The items of a list have no kind.
  const old = decode(definition, { ...original, apiVersion: next.apiVersion, kind: next.kind }, 'Ignore');
  definition.applyDefaults(old);
  const comparable = (it: KubeObject) => ({
    ...setLastApplied({ ...it, metadata: { ...it.metadata, creationTimestamp: '' } }, { metadata: {} }),
    status: {},
  });
  return deepEqual(comparable(old), comparable(next));
}

/** Merges as `kubectl apply` does. Throws a StatusError if the result is invalid. */
function mergeManifest(definition: KindDefinition, manifest: ApiObject, live: KubeObject | undefined): KubeObject {
  let object = decode(definition, manifest, 'Strict');
  if (live) {
    for (const field of ['uid', 'resourceVersion'] as const)
      if (object.metadata[field] && live.metadata[field] && object.metadata[field] !== live.metadata[field])
        throw new BadRequestError(`its metadata.${field} is out of date; remove it from the manifest`);
    const [{ dropped, excluded }, values] = [fieldsToPrune(live, manifest, definition), valuesOf(definition)];
    object = decode(
      definition,
      merged<ApiObject>(withoutFields(live, union(dropped, excluded), values), manifest, values),
      'Ignore',
    );
  }
  definition.applyDefaults(object);
  // The simulation validates only the fields that a copy keeps. In other groups, admission completes the rest.
  const errors = (isSimulated(definition) ? definition.validate(object) : []).filter(
    ({ field }) => definition.group === 'apps' || /containers|volumes|annotations|^data/i.test(field),
  );
  if (errors.length > 0) throw new InvalidError({ ...definition, name: object.metadata.name }, errors);
  return object;
}
