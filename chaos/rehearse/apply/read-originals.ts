/** Reads the whole objects that manifests name, and the ConfigMaps that their pods use. It never requests Secrets. */
import { type ClusterClient, ServerError } from '../../../client/cluster-client.js';
import { pathOf, type ResourceType, ResourceTypes } from '../../../client/resource-types.js';
import type { ApiObject } from '../../../client/session.js';
import { kindByType, kindOfObject } from '../../../schemas/kind-registry.js';
import { apiVersionOf } from '../../../schemas/meta/group-version.js';
import { keyOf, type KubeObject } from '../../../schemas/meta/object.js';
import { originalIdOf, type Source } from '../source.js';
import { listObjects } from '../list-objects.js';
import { listUsedNames } from './pod-remarks.js';

const UNREADABLE = [400, 403, 404, 405];

export async function readOriginals(
  client: ClusterClient,
  manifests: readonly ApiObject[],
  defaultNamespace: string,
): Promise<Pick<Source, 'originals' | 'types'>> {
  const types = manifests.every((manifest) => kindOfObject(manifest)) ? undefined : await ResourceTypes.of(client);
  const originals = new Map<string, KubeObject | undefined>();

  async function read(type: ResourceType, namespace: string, name: string): Promise<void> {
    const id = originalIdOf(type, keyOf(type.namespaced ? namespace : undefined, name));
    if (originals.has(id) || id.startsWith('secrets ')) return;
    try {
      let found: KubeObject | undefined;
      for await (const object of listObjects(client, pathOf(type, namespace), 'application/json', {
        fieldSelector: `metadata.name=${name}`,
      }))
        if (object.metadata.name === name) found = object;
      // Kubernetes' lists do not repeat the kind in their items.
      originals.set(id, found && { ...found, apiVersion: apiVersionOf(type), kind: type.kind });
    } catch (error) {
      if (!(error instanceof ServerError && UNREADABLE.includes(error.status.code ?? 0))) throw error;
    }
  }

  for (const manifest of manifests) {
    const { name, namespace: named } = manifest.metadata;
    const [definition, namespace] = [kindOfObject(manifest), named || defaultNamespace];
    const type = definition ?? types?.find(manifest.apiVersion, manifest.kind);
    if (type && name) await read(type, namespace, name);
    for (const used of definition ? listUsedNames('ConfigMap', manifest, namespace) : [])
      await read(kindByType('configmaps')!, namespace, used);
  }
  return { originals, types };
}
