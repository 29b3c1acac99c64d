import { yamlText } from '../../schemas/openapi/yaml-text.js';
import type { JsonObject } from '../../schemas/patch/json-value.js';
import { toApiError } from '../data/live.js';
import { resourcePath } from '../data/resource.js';
import { type Kind, kindOfObject } from '../data/use-discovery.js';
import type { ObjectRef } from '../shell/details.js';
import { type Manifest, ManifestError, parseManifests, rangeOfField } from './manifest-text.js';
import { editable, type Plan, write } from './plan.js';

interface Creation {
  readonly manifest: Manifest;
  readonly kind: Kind;
  readonly namespace: string | undefined;
  readonly path: string;
}

const metadataOf = ({ value }: Manifest): { name?: string; namespace?: string } =>
  (value['metadata'] ?? {}) as JsonObject;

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
  const manifests = parseManifests(text).filter(({ value }) => !created.has(JSON.stringify(value)));
  if (manifests.length === 0) throw new ManifestError([{ message: 'The text contains no new object.' }]);
  const creations = manifests.map((manifest) => creationOf(manifest, kinds, defaultNamespace));
  const newNamespaces = new Set<string | undefined>();
  const warnings: string[] = [];
  const previews: string[] = [];
  for (const { manifest, kind, namespace, path } of creations) {
    const { name = '' } = metadataOf(manifest);
    if (newNamespaces.has(namespace)) {
      warnings.push(`${kind.kind} ${name} cannot be checked before the namespace ${namespace} exists.`);
      previews.push(yamlText(manifest.value));
      continue;
    }
    const result = await write(path, manifest, true, {
      method: 'POST',
      isRepeatable: true,
      body: manifest.value,
      onWarning: (warning) => warnings.push(warning),
    });
    previews.push(yamlText(editable(kind, result)));
    if (kind.type === 'namespaces') newNamespaces.add(name);
  }
  const save = async (): Promise<ObjectRef> => {
    const refs: ObjectRef[] = [];
    for (const { manifest, kind, namespace, path } of creations) {
      const options = {
        method: 'POST',
        body: manifest.value,
        isRepeatable: Boolean(metadataOf(manifest).name),
      } as const;
      const { metadata } = await write(path, manifest, false, options).catch((error: unknown) => {
        if (refs.length === 0) throw error;
        const problems = error instanceof ManifestError ? error.problems : [{ message: toApiError(error).message }];
        const message = `Already created: ${refs.map(({ resource, name }) => `${resource}/${name}`).join(', ')}. The next attempt skips them.`;
        throw new ManifestError([...problems, { message }]);
      });
      created.add(JSON.stringify(manifest.value));
      refs.push({ resource: kind.type, namespace, name: metadata.name });
    }
    return refs[0]!;
  };
  return { before: '', after: previews.join('---\n'), warnings, conflicts: [], save };
}
