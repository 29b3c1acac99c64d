/** Copies a cluster with list requests only. It never requests Secrets. */
import { type ClusterClient, ServerError } from '../../client/cluster-client.js';
import { pathOf } from '../../client/resource-types.js';
import type { Clock } from '../../runtime/process/clock.js';
import { kindByType } from '../../schemas/kind-registry.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { KubeObject, Pod } from '../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../schemas/meta/time.js';
import { exampleDisplayPath } from '../../server/process/installation.js';
import { type ClusterCopy, isAdmissionType, OPTIONAL_TYPES } from '../../simulator/rehearsal/model/cluster-copy.js';
import { COPIED_FIELDS } from './copied-fields.js';
import { listObjects, METADATA_ONLY } from './list-objects.js';
import { markManualEndpoints, markMissingKeys, recordAddresses } from './mark-references.js';
import { Sanitizer } from './sanitizer.js';

/** What fits in the memory of the simulation's thread. */
const COUNTS_MAX = { nodes: 2_000, pods: 15_000, objects: 60_000 };
/** The limit for each type. No controller holds these, so they cost little. */
const OPTIONAL_OBJECTS_MAX = 50_000;
const REQUIRED_TYPES = ['nodes', 'namespaces', 'pods'];
const WHOLE_CLUSTER = 'Ask an administrator for a saved copy (--from), or for access to all nodes and namespaces';

export function checkSize(objects: ClusterCopy['objects']): void {
  const counted = Object.entries(objects).filter(([type]) => !OPTIONAL_TYPES.includes(type));
  const total = counted.reduce((sum, [, { length }]) => sum + length, 0);
  const optional = OPTIONAL_TYPES.find((type) => (objects[type]?.length ?? 0) > OPTIONAL_OBJECTS_MAX);
  if (optional) throw new Error(`the cluster has more than ${OPTIONAL_OBJECTS_MAX} ${optional}, which is the limit`);
  for (const [name, max] of Object.entries(COUNTS_MAX))
    if ((name === 'objects' ? total : (objects[name]?.length ?? 0)) > max)
      throw new Error(`the cluster has more than ${max.toLocaleString('en-US')} ${name}, which is the limit`);
}

export async function takeCopy(client: ClusterClient, clock: Clock, sanitizer = new Sanitizer()): Promise<ClusterCopy> {
  const { gitVersion } = await client.get<{ gitVersion: string }>('/version');
  const [objects, unreadable] = [{} as Record<string, KubeObject[]>, [] as string[]];
  const podByAddress = new Map<string, string>();
  let nowMs = clock.now();
  for (const [type, fields] of Object.entries(COPIED_FIELDS)) {
    const definition = kindByType(type)!;
    const accept = Object.keys(fields).length === 0 ? METADATA_ONLY : 'application/json';
    const list: KubeObject[] = (objects[type] = []);
    try {
      for await (const object of listServed(client, definition, accept)) {
        list.push(sanitizer.sanitize(definition, object));
        if (type === 'pods') recordAddresses(podByAddress, object as Pod);
        nowMs = Math.max(nowMs, parseTime(object.metadata.creationTimestamp) || 0); // This clock may be behind.
        checkSize(objects);
      }
    } catch (error) {
      if (!(error instanceof ServerError)) throw error;
      const isForbidden = error.status.code === 403;
      const fix = isForbidden
        ? `. ${WHOLE_CLUSTER}: ${exampleDisplayPath('rehearsal-role.yaml')} has the permissions`
        : '';
      if (!isForbidden || REQUIRED_TYPES.includes(type))
        throw new Error(`failed to list ${type}: ${error.message}${fix}`);
      // Only some changes depend on these, and each such change says so.
      if (OPTIONAL_TYPES.includes(type)) delete objects[type];
      else unreadable.push(type);
    }
  }
  const copy = { takenAt: formatTime(nowMs), isTroupe: gitVersion.includes('+troupe'), unreadable, objects };
  await markMissingKeys(client, copy);
  await markManualEndpoints(client, copy, podByAddress);
  return copy;
}

/** Older clusters serve admission policies in an earlier version, or not at all. */
async function* listServed(
  client: ClusterClient,
  definition: KindDefinition,
  accept: string,
): AsyncGenerator<KubeObject> {
  for (const version of [definition.version, 'v1beta1', 'v1alpha1'])
    try {
      yield* listObjects(client, pathOf({ ...definition, version }, undefined), accept);
      return;
    } catch (error) {
      if (!(isAdmissionType(definition.type) && error instanceof ServerError && error.status.code === 404)) throw error;
    }
}
