/** What becomes of objects when their cluster moves into a fleet. Nearly all keep their bytes. Pure. */
import path from 'node:path';
import type { Rewrite } from '../../runtime/snapshots/copy-store.js';
import { folderOfVolume } from '../../schemas/kinds/storage/folder-volumes.js';
import type { KubeObject, PersistentVolume } from '../../schemas/meta/object.js';

export interface NewPlace {
  /** The nodes that the first machine will have. */
  readonly nodes: readonly string[];
  /** Where its agent keeps volumes of claims, and the names of those that are copied there. */
  readonly volumesFolder: string;
  readonly volumes: ReadonlySet<string>;
}

export const isSimulated = ({ metadata }: Pick<KubeObject, 'metadata'>): boolean =>
  metadata.labels?.['node.troupe.dev/simulated'] === 'true';

/** Simulated nodes end with their process, and volumes are found where their folders are now. */
export const movedTo =
  ({ nodes, volumesFolder, volumes }: NewPlace): Rewrite =>
  (type, { key, bytes }) => {
    const parsed = () => JSON.parse(Buffer.from(bytes).toString());
    if (type === 'nodes') return isSimulated(parsed()) && !nodes.includes(key) ? undefined : bytes;
    if (type !== 'persistentvolumes') return bytes;
    const volume: PersistentVolume = parsed();
    const name = path.basename(volume.spec.local?.path ?? '');
    if (!folderOfVolume(volume) || !volumes.has(name)) return bytes;
    const local = { ...volume.spec.local, path: path.join(volumesFolder, name) };
    return Buffer.from(JSON.stringify({ ...volume, spec: { ...volume.spec, local } }));
  };
