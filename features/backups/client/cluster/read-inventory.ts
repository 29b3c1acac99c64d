/** Takes the inventory of a running cluster, as far as the user may, and of the objects in a backup. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { LAYOUT, type SnapshotIndex } from '../../target/snapshot-index.js';
import {
  type InventoryItem,
  type InventorySource,
  takeInventory,
  WORKLOAD_TYPES,
} from '../../../../schemas/backups/inventory.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { ignoreCodes, listItems } from './list-items.js';
import { CLAIM, RECORD, typeOf } from '../objects/restored-objects.js';
import { type Backups, scopeOf } from './read-backups.js';

const WORKLOADS = new Set(WORKLOAD_TYPES.map(({ kind, type }) => type.replace(/^\w+/, kind)));

/** With their `kind`. Leaves out the kinds that the user may not list. */
export async function listWorkloads(client: ClusterClient, namespace?: string): Promise<KubeObject[]> {
  const lists = WORKLOAD_TYPES.map(async ({ kind, root }) => {
    const where = `${root}${scopeOf(namespace)}/${kind.toLowerCase()}s`;
    const items = await listItems<KubeObject>(client, where).catch(ignoreCodes(403));
    return items?.map((item) => ({ ...item, kind })) ?? [];
  });
  return (await Promise.all(lists)).flat();
}

export async function readInventory(
  client: ClusterClient,
  backups: Backups,
  namespace?: string,
): Promise<InventoryItem[]> {
  const [workloads, volumes = [], namespaces = []] = await Promise.all([
    listWorkloads(client, namespace),
    listItems<KubeObject>(client, '/api/v1/persistentvolumes').catch(ignoreCodes(403)),
    (namespace === undefined
      ? listItems<KubeObject>(client, '/api/v1/namespaces')
      : client.get<KubeObject>(`/api/v1${scopeOf(namespace)}`).then((one) => [one])
    ).catch(ignoreCodes(403, 404)),
  ]);
  const items = takeInventory({ ...backups.objects, policy: backups.policy, workloads, volumes, namespaces });
  return items.filter((item) => (namespace ?? item.namespace) === item.namespace);
}

/** Keeps what the inventory reads of a backup's objects. */
const isOfInventory = (object: KubeObject): boolean =>
  WORKLOADS.has(typeOf(object)) || [CLAIM, RECORD, 'Namespace'].includes(typeOf(object));

export function sourceOf(
  objects: readonly KubeObject[],
  targetId: string,
  volumes: readonly KubeObject[] = [],
): InventorySource {
  const ofType = (type: string) => objects.filter((object) => typeOf(object) === type);
  return {
    claims: ofType(CLAIM),
    records: ofType(RECORD),
    namespaces: ofType('Namespace'),
    workloads: objects.filter((object) => WORKLOADS.has(typeOf(object))),
    volumes,
    policy: { spec: { targetId } },
  };
}

/** `directory` has a downloaded snapshot of the cluster. Throws if it lacks the namespace `only`. */
export function readSource(directory: string, targetId: string, only?: string): InventorySource {
  const read = (...names: string[]) => readFileSync(path.join(directory, ...names), 'utf8').trimEnd();
  const { namespaces, volumes = [] }: SnapshotIndex = JSON.parse(read(LAYOUT.index));
  if (only !== undefined && !namespaces.includes(only))
    throw new Error(`this backup has no namespace ${only}: choose an earlier one with --at`);
  const objects = (only === undefined ? namespaces : [only]).flatMap((namespace) =>
    read(LAYOUT.namespaces, `${namespace}.jsonl`)
      .split('\n')
      .map((line): KubeObject => JSON.parse(line))
      .filter(isOfInventory),
  );
  return sourceOf(
    objects,
    targetId,
    volumes.filter(({ spec }) => only === undefined || spec.claimRef?.namespace === only),
  );
}
