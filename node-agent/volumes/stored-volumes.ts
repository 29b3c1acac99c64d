/** Sets up the volumes that pods use through a claim, whose data outlives the pods. */
import { existsSync } from 'node:fs';
import { mkdir, readlink, realpath, stat, symlink, unlink } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Clock } from '../../runtime/process/clock.js';
import { claimNameOf } from '../../schemas/kinds/pod/pod-claims.js';
import {
  directoryOfVolume,
  LAST_TRANSFER,
  SIMULATED_VOLUMES_PATH,
} from '../../schemas/kinds/storage/directory-volumes.js';
import type { PersistentVolume, Pod, Volume } from '../../schemas/meta/object.js';
import type { RootWork } from '../root-work/root-tasks.js';
import { type DriverVolumes, isOfDriver } from './driver-volumes.js';
import { writersOf } from './fs-group.js';
import { isMounted } from './mounts.js';
import { nfsTask } from './nfs.js';
import { VolumeError, type VolumeSources } from './pod-volumes.js';
import { reportIfSlow } from './slow-ownership.js';
import type { VolumeDirectories } from './volume-directories.js';

/** The fields of a PersistentVolume's spec that are not volume sources. */
const COMMON: readonly string[] = [
  'accessModes',
  'capacity',
  'claimRef',
  'mountOptions',
  'nodeAffinity',
  'persistentVolumeReclaimPolicy',
  'storageClassName',
  'volumeAttributesClassName',
  'volumeMode',
];

/** Creating the directory would start the pod without its data. */
const LOST_DATA_ADVICE = ': look for its data with `troupe volume list --deleted`, or run `troupe volume restore`';

export class StoredVolumes {
  constructor(
    private readonly directories: VolumeDirectories,
    private readonly drivers: DriverVolumes,
    private readonly asRoot: RootWork,
    private readonly clock: Clock,
    private readonly assertNotHeld: (pod: Pod, path: string) => Promise<void>,
  ) {}

  /**
   * Sets up a claim's volume and returns its path, which is a device for `volumeMode: Block`. Local storage is
   * symlinked at `volumePath` rather than mounted: nested mounts stay visible to the pod, and deleting the pod's
   * directory can never follow the link into the data. An existing setup is reused, even while the claim cannot be
   * looked up. Throws VolumeError.
   */
  async setUpClaim(pod: Pod, volume: Volume, sources: VolumeSources, volumePath: string): Promise<string> {
    const known = await readlink(volumePath).catch(() => undefined);
    const { directories } = this;
    if (known !== undefined && !isOfDriver(known)) {
      if (directories.volumeAt(known)) return directories.mount(pod.metadata.uid, known, () => directoryAt(known));
      const moved = directories.relocate(known);
      if (moved === known || !existsSync(moved)) return known;
      await unlink(volumePath); // The data directory was copied or moved with the pod's directory.
    }
    const mounted = await this.drivers.present(volumePath);
    if (mounted !== undefined) return mounted;
    if (await isMounted(volumePath)) return volumePath;
    const claim = claimNameOf(pod, volume)!;
    const claimed = await sources.volume(claim);
    if (!claimed) throw new VolumeError(`persistentvolumeclaim "${claim}" is not bound`);
    const { csi, nfs, mountOptions } = claimed.spec;
    if (csi) return this.drivers.mount(pod, volume, sources, volumePath, claimed);
    if (nfs) {
      await this.asRoot(nfsTask(nfs, volumePath, mountOptions));
      return volumePath;
    }
    const path = this.#locate(pod, claimed);
    if (!directoryOfVolume(claimed)) await this.assertNotHeld(pod, path);
    return directories.mount(pod.metadata.uid, path, async () => {
      const checked = await this.#check(claimed, path);
      const group = writersOf(pod);
      // As in Kubernetes, fsGroup does not apply to hostPath volumes.
      if (group && claimed.spec.local && claimed.spec.volumeMode !== 'Block')
        await reportIfSlow(this.asRoot({ kind: 'group', path: checked, group }), this.clock, () =>
          sources.ownershipIsSlow(volume.name),
        );
      await mkdir(dirname(volumePath), { recursive: true, mode: 0o755 });
      await symlink(checked, volumePath); // The symlink marks the setup as complete.
      return checked;
    });
  }

  /** A built-in volume is in this data directory, even if it was provisioned in another one that still exists. */
  #locate(pod: Pod, volume: PersistentVolume): string {
    const { local, hostPath } = volume.spec;
    const builtIn = directoryOfVolume(volume);
    if (!local || !builtIn) return (local ?? hostPath)?.path ?? '/';
    // A node that was lost during the transfer still has an old copy.
    if (volume.metadata.annotations?.[LAST_TRANSFER] && !builtIn.nodes.includes(pod.spec.nodeName ?? ''))
      throw new VolumeError(`persistentvolume "${builtIn.volume}" has moved to node ${builtIn.nodes[0]}`);
    const path = this.directories.relocate(local.path);
    return this.directories.volumeAt(path) === builtIn.volume || local.path.startsWith(SIMULATED_VOLUMES_PATH)
      ? this.directories.pathOf(builtIn)
      : path;
  }

  async #check(volume: PersistentVolume, path: string): Promise<string> {
    const { hostPath, local, volumeMode } = volume.spec;
    if (local) {
      if (volumeMode === 'Block') return deviceAt(local.path);
      const simulated = local.path.startsWith(SIMULATED_VOLUMES_PATH) ? directoryOfVolume(volume) : undefined;
      if (simulated) return this.directories.create(simulated);
      return directoryAt(path, directoryOfVolume(volume) ? LOST_DATA_ADVICE : '');
    }
    if (hostPath && volumeMode !== 'Block') {
      await this.asRoot({ kind: 'host-path', hostPath });
      return hostPath.path;
    }
    const kind = Object.keys(volume.spec).find((field) => !COMMON.includes(field)) ?? 'none';
    const what = volumeMode === 'Block' ? `a block device of type ${kind}` : `of type ${kind}`;
    throw new VolumeError(`persistentvolume "${volume.metadata.name}" is ${what}, which this node does not support`);
  }
}

async function directoryAt(path: string, advice = ''): Promise<string> {
  const found = await stat(path).catch(() => undefined);
  if (!found) throw new VolumeError(`path "${path}" does not exist${advice}`);
  if (!found.isDirectory()) throw new VolumeError(`path "${path}" is not a directory`);
  return path;
}

/** Returns the device's real path, since disks are usually specified by symlinks. */
async function deviceAt(path: string): Promise<string> {
  const found = await stat(path).catch(() => undefined);
  if (!found) throw new VolumeError(`path "${path}" does not exist`);
  if (!found.isBlockDevice()) throw new VolumeError(`path "${path}" is not a block device`);
  return realpath(path);
}
