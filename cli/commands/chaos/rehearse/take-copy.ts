/** Copies a cluster with list requests only. It never requests Secrets, and of ConfigMaps only the metadata. */
import { type ClusterClient, ServerError } from '../../../../client/cluster-client.js';
import { pathOf, ResourceTypes } from '../../../../client/resource-types.js';
import { kindByType } from '../../../../schemas/kind-registry.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../../../schemas/meta/time.js';
import { exampleDisplayPath } from '../../../../server/process/installation.js';
import { type ClusterCopy, isAdmissionType } from '../../../../simulator/rehearsal/model/cluster-copy.js';
import { COPIED_FIELDS } from './copied-fields.js';
import { Sanitizer } from './sanitizer.js';

/** What fits in the memory of the simulation's thread. */
const COUNTS_MAX = { nodes: 2_000, pods: 15_000, objects: 60_000 };
const REQUIRED_TYPES = ['nodes', 'namespaces', 'pods'];
const METADATA_ONLY = 'application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io';

interface Page {
  readonly items: readonly KubeObject[] | null;
  readonly metadata: { readonly continue?: string };
}

export function checkSize(objects: ClusterCopy['objects']): void {
  const total = Object.values(objects).reduce((sum, { length }) => sum + length, 0);
  for (const [name, max] of Object.entries(COUNTS_MAX))
    if ((name === 'objects' ? total : (objects[name]?.length ?? 0)) > max)
      throw new Error(`the cluster has more than ${max.toLocaleString('en-US')} ${name}, which is the limit`);
}

/** `onObject` sees each object before it is sanitized. */
export async function takeCopy(
  client: ClusterClient,
  sanitizer = new Sanitizer(),
  onObject?: (type: string, object: KubeObject) => void,
): Promise<ClusterCopy> {
  const { gitVersion } = await client.get<{ gitVersion: string }>('/version');
  const { all: served } = await ResourceTypes.of(client);
  const [objects, unreadable] = [{} as Record<string, KubeObject[]>, [] as string[]];
  let nowMs = Date.now();
  for (const [type, fields] of Object.entries(COPIED_FIELDS)) {
    const definition = kindByType(type)!;
    // Older clusters serve admission policies in a beta version, or not at all.
    const resource = isAdmissionType(type) ? served.find((it) => `${it.plural}.${it.group}` === type) : definition;
    if (!resource) continue;
    const accept = Object.keys(fields).length === 0 ? METADATA_ONLY : 'application/json';
    const list: KubeObject[] = (objects[type] = []);
    try {
      for await (const object of listObjects(client, pathOf(resource, undefined), accept)) {
        onObject?.(type, object);
        list.push(sanitizer.sanitize(definition, object));
        nowMs = Math.max(nowMs, parseTime(object.metadata.creationTimestamp) || 0); // This clock may be behind.
        checkSize(objects);
      }
    } catch (error) {
      if (!(error instanceof ServerError)) throw error;
      const isForbidden = error.status.code === 403;
      const fix = isForbidden ? `. ${exampleDisplayPath('rehearsal-role.yaml')} has the permissions` : '';
      if (!isForbidden || REQUIRED_TYPES.includes(type))
        throw new Error(`failed to list ${type}: ${error.message}${fix}`);
      unreadable.push(type);
    }
  }
  return { takenAt: formatTime(nowMs), isTroupe: gitVersion.includes('+troupe'), unreadable, objects };
}

async function* listObjects(client: ClusterClient, where: string, accept: string): AsyncGenerator<KubeObject> {
  let next: string | undefined;
  do {
    const page: Page = await client.json('GET', where, { accept, query: { limit: '500', continue: next } });
    yield* page.items ?? [];
    next = page.metadata.continue;
  } while (next);
}
