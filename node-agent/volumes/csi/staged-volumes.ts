/**
 * Volumes that drivers stage once per node before they are published to pods. Each has a record, which is written first
 * and removed last.
 */
import { createHash } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { CsiVolumeInfo } from '../../../schemas/messages/csi-volumes.js';
import type { FsGroup } from '../fs-group.js';
import { isMounted } from '../mounts.js';
import { VolumeError } from '../pod-volumes.js';
import type { CsiDriver } from './csi-driver.js';
import { stageVolume, unstageVolume } from './csi-messages.js';
import { stageRequest } from './csi-requests.js';
import type { CsiVolume } from './csi-volume.js';
import { type MountRecord, type MountRecords, removeEmpty } from './mount-records.js';

/** Identifies a volume to its driver. */
export type VolumeIdentity = Pick<MountRecord, 'driverName' | 'volumeHandle'>;

export const volumeIdentityOf = ({ driver, handle }: CsiVolume): VolumeIdentity => ({
  driverName: driver,
  volumeHandle: handle,
});

const STAGING_DIRECTORY = 'globalmount';

export class StagedVolumes {
  constructor(
    /** The kubelet directory. */
    private readonly root: string,
    private readonly bootId: string,
    private readonly records: MountRecords,
  ) {}

  /** Returns the staging path, or undefined if the volume is not staged. */
  pathOf(driver: Pick<CsiDriver, 'stages'>, volume: CsiVolume): string | undefined {
    return volume.isInline || !driver.stages
      ? undefined
      : join(this.#directoryOf(volumeIdentityOf(volume)), STAGING_DIRECTORY);
  }

  /** Does nothing if the volume is already staged. Throws GrpcError. */
  async stage(driver: CsiDriver, volume: CsiVolume, info: CsiVolumeInfo, group: FsGroup | undefined): Promise<void> {
    const stagingPath = this.pathOf(driver, volume);
    if (stagingPath === undefined) return;
    const directory = dirname(stagingPath);
    if ((await this.records.read(directory))?.doneIn === this.bootId) return;
    const record = volumeIdentityOf(volume);
    await this.records.write(directory, record);
    await mkdir(stagingPath, { recursive: true, mode: 0o750 });
    await driver.call(stageVolume, stageRequest({ volume, info, can: driver.can, gid: group?.gid, stagingPath }));
    await this.records.write(directory, { ...record, doneIn: this.bootId });
  }

  /** Idempotent. Throws VolumeError or GrpcError. */
  async unstage(driver: CsiDriver, record: VolumeIdentity): Promise<void> {
    const directory = this.#directoryOf(record);
    if (!(await this.records.read(directory))) return;
    const stagingPath = join(directory, STAGING_DIRECTORY);
    await driver.call(unstageVolume, { volumeId: record.volumeHandle, stagingPath });
    if (await isMounted(stagingPath))
      throw new VolumeError(`driver ${record.driverName} left ${stagingPath} mounted after NodeUnstageVolume`);
    await removeEmpty(stagingPath);
    await this.records.remove(directory);
  }

  #directoryOf({ driverName, volumeHandle }: VolumeIdentity): string {
    const name = createHash('sha256').update(volumeHandle).digest('hex');
    return join(this.root, 'plugins/kubernetes.io/csi', driverName, name);
  }
}
