/** Finds the cluster whose control plane is on this machine, and lists its objects. */
import path from 'node:path';
import type { ClusterClient } from '../../../client/cluster-client.js';
import {
  hasEmbeddedStore,
  hasInstallation,
  hasSharedStore,
  type LocalCluster,
} from '../../../features/backups/cluster/local-cluster.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import { describeWrongRole, FLEET_FILE, localControlPlaneNode } from '../../../schemas/fleet/machines.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { dataFlag, displayPath } from '../../../server/process/command-line.js';

export interface OwnClusterOptions {
  readonly fleet: string;
  readonly data?: string | undefined;
}

/** Even if each object has the maximum size, a page fits in memory. */
const PAGE_ITEMS = '100';

export function findOwnCluster(options: OwnClusterOptions): LocalCluster | undefined {
  const data = path.resolve(options.data ?? '.troupe');
  const directory = new FleetDirectory(options.fleet);
  const mayBeSingle = options.data !== undefined || (!directory.exists && options.fleet === FLEET_FILE);
  if (mayBeSingle && (hasEmbeddedStore(data) || hasSharedStore(data))) return { data };
  const fleet = directory.exists ? directory.read() : undefined;
  if (!fleet || (options.data !== undefined && data !== fleet.data)) return undefined;
  if (!localControlPlaneNode(fleet)) throw new Error(describeWrongRole(fleet));
  return { data: fleet.data, fleet: options.fleet };
}

export function requireOwnCluster(options: OwnClusterOptions): LocalCluster {
  const found = findOwnCluster(options);
  if (found) return found;
  const cause =
    options.data === undefined
      ? 'this machine is not part of a cluster'
      : `${displayPath(path.resolve(options.data))} has no store that this user can read`;
  throw new Error(`${cause}: run this on a control-plane node, or name the directory of \`troupe up\` with --data`);
}

/** For a cluster that has backups. A second installation on a shared store would suspend them. */
export function assertSavesCluster(cluster: LocalCluster): void {
  if (!cluster.fleet && hasSharedStore(cluster.data) && !hasInstallation(cluster))
    throw new Error(
      'backups were enabled on another machine: run this there, or if that is gone, run `troupe backup resume` here first',
    );
}

/** The flags with which another of these commands selects the cluster. */
export const ownClusterFlags = ({ data, fleet }: LocalCluster): string[] =>
  fleet === undefined ? dataFlag(data) : fleet === FLEET_FILE ? [] : ['--fleet', fleet];

export async function* listPaged<T = KubeObject>(client: ClusterClient, where: string): AsyncGenerator<T> {
  let next: string | undefined;
  do {
    const page = await client.get<{ items: T[]; metadata: { continue?: string } }>(where, {
      limit: PAGE_ITEMS,
      continue: next,
    });
    yield* page.items;
    next = page.metadata.continue;
  } while (next);
}

export async function listAll<T = KubeObject>(client: ClusterClient, where: string): Promise<T[]> {
  const items: T[] = [];
  for await (const item of listPaged<T>(client, where)) items.push(item);
  return items;
}
