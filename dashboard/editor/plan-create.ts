import { yamlText } from '../../schemas/openapi/yaml-text.js';
import { isJsonObject, type JsonObject } from '../../schemas/patch/json-value.js';
import { UnknownResultError } from '../api/api-error.js';
import { toApiError } from '../data/live.js';
import { resourcePath } from '../data/resource.js';
import { type Kind, kindOfObject } from '../data/use-discovery.js';
import type { ObjectRef } from '../shell/details.js';
import { type Creation, createReviewed } from './create-reviewed.js';
import { expandList, type Manifest, ManifestError, parseManifests, rangeOfField } from './manifest-text.js';
import { editable, type Plan, write } from './plan.js';

const metadataOf = ({ value }: Manifest): { name?: string; namespace?: string } =>
  (value['metadata'] ?? {}) as JsonObject;

/** Like kubectl, drops the resourceVersion of an object that was copied from a cluster. */
function withoutVersion(manifest: Manifest): Manifest {
  const { metadata } = manifest.value;
  if (!isJsonObject(metadata)) return manifest;
  return { ...manifest, value: { ...manifest.value, metadata: { ...metadata, resourceVersion: undefined } } };
}

/** Adds to a failure what was done before it. */
function afterCreating(refs: readonly ObjectRef[], error: unknown): unknown {
  if (refs.length === 0) return error;
  const message = `Already created: ${refs.map(({ resource, name }) => `${resource}/${name}`).join(', ')}. The next attempt skips them.`;
  if (error instanceof UnknownResultError) return Object.assign(error, { message: `${error.message} ${message}` });
  const problems = error instanceof ManifestError ? error.problems : [{ message: toApiError(error).message }];
  return new ManifestError([...problems, { message }]);
}

function creationOf(manifest: Manifest, kinds: readonly Kind[], defaultNamespace: string): Creation {
  const type = manifest.value as { apiVersion: string; kind: string };
  const kind = kindOfObject(kinds, type);
  if (!kind) {
    const message = `The server has no kind ${type.kind} in ${type.apiVersion}. If it is a custom kind, create its definition first.`;
    throw new ManifestError([{ message, ...rangeOfField(manifest, 'kind') }]);
  }
  const namespace = kind.namespaced ? metadataOf(manifest).namespace || defaultNamespace : undefined;
  return {
    manifest,
    kind,
    namespace,
    path: resourcePath({ ...kind, version: type.apiVersion.split('/').at(-1)! }, namespace),
  };
}

/**
 * Checks all documents before any is created. `created` remembers those that were, so that another attempt after a
 * failure continues with the rest.
 */
export async function planCreate(
  kinds: readonly Kind[],
  text: string,
  defaultNamespace: string,
  created: Set<string>,
): Promise<Plan> {
  const manifests = parseManifests(text)
    .flatMap(expandList)
    .map(withoutVersion)
    .filter(({ value }) => !created.has(JSON.stringify(value)));
  if (manifests.length === 0) throw new ManifestError([{ message: 'The text contains no new object.' }]);
  const creations = manifests.map((manifest) => creationOf(manifest, kinds, defaultNamespace));
  const newNamespaces = new Set<string | undefined>();
  const warnings: string[] = [];
  const previews: string[] = [];
  for (const [index, creation] of creations.entries()) {
    const { manifest, kind, namespace, path } = creation;
    const { name = '' } = metadataOf(manifest);
    if (newNamespaces.has(namespace)) {
      warnings.push(`${kind.kind} ${name} cannot be checked before the namespace ${namespace} exists.`);
      previews.push(yamlText(manifest.value));
      continue;
    }
    const result = await write(path, manifest, true, {
      method: 'POST',
      body: manifest.value,
      onWarning: (warning) => warnings.push(warning),
    });
    creations[index] = { ...creation, reviewed: result };
    previews.push(yamlText(editable(kind, result)));
    if (kind.type === 'namespaces') newNamespaces.add(name);
  }
  const save = async (): Promise<ObjectRef> => {
    const refs: ObjectRef[] = [];
    for (const creation of creations) {
      const name = await createReviewed(creation).catch((error: unknown) => {
        throw afterCreating(refs, error);
      });
      created.add(JSON.stringify(creation.manifest.value));
      refs.push({ resource: creation.kind.type, namespace: creation.namespace, name });
    }
    return refs[0]!;
  };
  return { before: '', after: previews.join('---\n'), warnings, conflicts: [], save };
}
