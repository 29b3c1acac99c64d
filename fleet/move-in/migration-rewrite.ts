/** Rewrites objects when their cluster is migrated to a fleet. Almost all are copied unchanged. Pure. */
import path from 'node:path';
import type { Rewrite } from '../../runtime/snapshots/copy-store.js';
import { directoryOfVolume } from '../../schemas/kinds/storage/directory-volumes.js';
import type { KubeObject, PersistentVolume } from '../../schemas/meta/object.js';

export interface MigrationTarget {
  /** The nodes that the first machine will have. */
  readonly nodes: readonly string[];
  /** The directory in which the node agent stores persistent volumes. `volumes` names those that are copied there. */
  readonly volumesDirectory: string;
  readonly volumes: ReadonlySet<string>;
}

export const isSimulated = ({ metadata }: Pick<KubeObject, 'metadata'>): boolean =>
  metadata.labels?.['node.troupe.dev/simulated'] === 'true';

/** Drops the old process's simulated nodes, and points local PersistentVolumes at their new directories. */
export const createMigrationRewrite =
  ({ nodes, volumesDirectory, volumes }: MigrationTarget): Rewrite =>
  (type, { key, bytes }) => {
    const parsed = () => JSON.parse(Buffer.from(bytes).toString());
    if (type === 'nodes') return isSimulated(parsed()) && !nodes.includes(key) ? undefined : bytes;
    if (type !== 'persistentvolumes') return bytes;
    const volume: PersistentVolume = parsed();
    const name = path.basename(volume.spec.local?.path ?? '');
    if (!directoryOfVolume(volume) || !volumes.has(name)) return bytes;
    const local = { ...volume.spec.local, path: path.join(volumesDirectory, name) };
    return Buffer.from(JSON.stringify({ ...volume, spec: { ...volume.spec, local } }));
  };
