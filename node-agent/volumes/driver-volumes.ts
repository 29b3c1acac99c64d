/** Pods' volumes that storage drivers mount. Each is linked to from the pod's own folder, as other volumes that outlive pods. */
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
  facts: () => sources.driverFacts(name),
  token: (audience, seconds) => sources.token(audience, seconds),
  grown: () => sources.volumeGrown(name),
  ownershipIsSlow: () => sources.ownershipIsSlow(name),
});

/** Whether a link leads to what a driver has mounted. */
export const isOfDriver = (path: string): boolean => path.includes('/kubernetes.io~csi/');

export class DriverVolumes {
  constructor(private readonly plugins: Pick<NodePlugins, 'volumes' | 'leave'> | undefined) {}

  /** Where the volume is that `link` leads to; undefined where it has to be mounted, first or again. */
  async present(link: string): Promise<string | undefined> {
    const path = await readlink(link).catch(() => undefined);
    return path !== undefined && (await this.plugins?.volumes?.isSetUp(path)) ? path : undefined;
  }

  /** `persistent`: the claim's; the pod names the driver itself where it is absent. Throws VolumeError and GrpcError. */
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
    if (await lstat(link).catch(() => undefined)) await rm(link); // Of an earlier life of the machine.
    await symlink(path, link);
    return path;
  }

  /** Does what is due for a volume that is mounted. */
  async refresh(pod: Pod, volume: Volume, sources: VolumeSources): Promise<void> {
    const claim = claimNameOf(pod, volume);
    const persistent = claim === undefined ? undefined : await sources.volume(claim);
    const csi = csiVolumeOf(pod, volume, persistent);
    if (csi) await this.#volumesFor(csi).refresh(pod, csi, sourcesOf(sources, volume), writersOf(pod));
  }

  /** Undoes what plug-ins have done for a pod. Repeatable, where it fails. */
  async leave(podUid: string): Promise<void> {
    await this.plugins?.leave(podUid);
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
