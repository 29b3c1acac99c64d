/**
 * Manages pod volumes that CSI drivers mount. Like other persistent volumes, each is symlinked from the pod's
 * directory.
 */
import { lstat, mkdir, readlink, rm, symlink } from 'node:fs/promises';
import { dirname } from 'node:path';
import { claimNameOf } from '../../schemas/kinds/pod/pod-claims.js';
import type { PersistentVolume, Pod, Volume } from '../../schemas/meta/object.js';
import { type CsiVolume, inlineVolume, persistentVolume } from './csi/csi-volume.js';
import type { CsiSources, CsiVolumes } from './csi/csi-volumes.js';
import type { NodePlugins } from './csi/node-plugins.js';
import { writersOf } from './fs-group.js';
import { VolumeError, type VolumeSources } from './pod-volumes.js';

const sourcesOf = (sources: VolumeSources, { name }: Volume): CsiSources => ({
  getVolumeInfo: () => sources.getVolumeInfo(name),
  token: (audience, seconds) => sources.token(audience, seconds, true),
  reportResized: () => sources.reportResized(name),
  ownershipIsSlow: () => sources.ownershipIsSlow(name),
});

/** Whether a symlink target is a CSI mount. */
export const isOfDriver = (path: string): boolean => path.includes('/kubernetes.io~csi/');

export class DriverVolumes {
  constructor(private readonly plugins: Pick<NodePlugins, 'volumes' | 'releasePod'> | undefined) {}

  /**
   * Returns the path of the mounted volume that `link` points to, or undefined if the volume must be mounted (again).
   */
  async present(link: string): Promise<string | undefined> {
    const path = await readlink(link).catch(() => undefined);
    return path !== undefined && (await this.plugins?.volumes?.isSetUp(path)) ? path : undefined;
  }

  /**
   * `persistent` is the claim's PersistentVolume, and is absent for an inline CSI volume. Throws VolumeError or
   * GrpcError.
   */
  async mount(
    pod: Pod,
    volume: Volume,
    sources: VolumeSources,
    link: string,
    persistent?: PersistentVolume,
  ): Promise<string> {
    const csi = csiVolumeOf(pod, volume, persistent)!;
    const path = await this.#volumesFor(csi).setUp(pod, csi, sourcesOf(sources, volume), writersOf(pod));
    await mkdir(dirname(link), { recursive: true, mode: 0o755 });
    if (await lstat(link).catch(() => undefined)) await rm(link); // Left over from before a reboot.
    await symlink(path, link);
    return path;
  }

  /** Performs any pending maintenance of a mounted volume. */
  async refresh(pod: Pod, volume: Volume, sources: VolumeSources): Promise<void> {
    const claim = claimNameOf(pod, volume);
    const persistent = claim === undefined ? undefined : await sources.volume(claim);
    const csi = csiVolumeOf(pod, volume, persistent);
    if (csi) await this.#volumesFor(csi).refresh(pod, csi, sourcesOf(sources, volume), writersOf(pod));
  }

  /** Tears down everything that plugins set up for a pod. Can be retried after a failure. */
  async releasePod(podUid: string): Promise<void> {
    await this.plugins?.releasePod(podUid);
  }

  #volumesFor({ driver }: CsiVolume): CsiVolumes {
    const volumes = this.plugins?.volumes;
    if (volumes) return volumes;
    throw new VolumeError(`driver name ${driver} not found in the list of registered CSI drivers`);
  }
}

function csiVolumeOf(pod: Pod, volume: Volume, persistent: PersistentVolume | undefined): CsiVolume | undefined {
  const { csi, persistentVolumeClaim: claim } = volume;
  if (csi) return inlineVolume(pod, { ...volume, csi });
  return persistent && persistentVolume(persistent, claim?.readOnly ?? false);
}
