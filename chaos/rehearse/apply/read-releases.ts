/** Lists the objects that Helm has installed, of the types that a copy lacks. It never requests Secrets. */
import { type ClusterClient, ServerError } from '../../../client/cluster-client.js';
import { pathOf, type ResourceType, ResourceTypes } from '../../../client/resource-types.js';
import { bundleNameOf, STORED_ONLY } from '../../../schemas/custom/crd-bundles.js';
import { apiVersionOf } from '../../../schemas/meta/group-version.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { ClusterCopy } from '../../../simulator/rehearsal/model/cluster-copy.js';
import { type ReleaseObjects, typeNameOf } from '../source.js';
import { listObjects, METADATA_ONLY } from '../list-objects.js';

/** Helm adds this label to every object of a release. */
const INSTALLED_BY_HELM = { labelSelector: 'app.kubernetes.io/managed-by=Helm' };
const OBJECTS_MAX = 50_000;
const SKIPPED_TYPES = ['secrets', 'events', 'events.events.k8s.io'];

/** Each type once, in its preferred version. Helm cannot delete the objects of a read-only API. */
function listUncopiedTypes({ all }: ResourceTypes, copy: ClusterCopy): ResourceType[] {
  const byName = new Map<string, ResourceType>();
  for (const type of all) {
    const name = typeNameOf(type);
    if (name in copy.objects || SKIPPED_TYPES.includes(name) || byName.has(name)) continue;
    if (type.verbs.includes('list') && type.verbs.includes('delete')) byName.set(name, type);
  }
  return [...byName.values()];
}

/** Returns undefined if the server refuses, so that no type is taken to be unused. */
async function listStoredCrds(client: ClusterClient): Promise<Set<string> | undefined> {
  const where = `/apis/apiextensions.k8s.io/v1/customresourcedefinitions?${STORED_ONLY}`;
  try {
    const { items } = await client.json<{ items: KubeObject[] }>('GET', where, { accept: METADATA_ONLY });
    return new Set(items.map(({ metadata }) => metadata.name));
  } catch (error) {
    if (error instanceof ServerError) return undefined;
    throw error;
  }
}

export async function readReleaseObjects(client: ClusterClient, copy: ClusterCopy): Promise<ReleaseObjects> {
  // Any failure is a doubt. For one, Kubernetes before 1.30 lacks the form of discovery that the client reads.
  const types = await ResourceTypes.of(client).catch(() => undefined);
  if (!types) return { objects: [], unlisted: ['all that discovery would name'] };
  const objects: KubeObject[] = [];
  const unlisted: string[] = [];
  const stored = copy.isTroupe ? await listStoredCrds(client) : undefined;
  for (const type of listUncopiedTypes(types, copy)) {
    // Such a type has no objects, and a request would install it.
    if (stored && bundleNameOf(type.group, type.kind) && !stored.has(typeNameOf(type))) continue;
    try {
      for await (const { metadata } of listObjects(client, pathOf(type, undefined), METADATA_ONLY, INSTALLED_BY_HELM)) {
        if (objects.length === OBJECTS_MAX)
          return { objects, unlisted: [...unlisted, `those beyond ${OBJECTS_MAX} objects`] };
        objects.push({ apiVersion: apiVersionOf(type), kind: type.kind, metadata: { ...metadata, managedFields: [] } });
      }
    } catch (error) {
      if (!(error instanceof ServerError)) throw error;
      unlisted.push(typeNameOf(type));
    }
  }
  return { objects, unlisted };
}
