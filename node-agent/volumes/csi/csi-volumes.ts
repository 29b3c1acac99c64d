/**
 * Mounts CSI volumes for pods. A volume is staged once per node if the driver requires it, published for each pod, and
 * torn down in reverse order by the same driver, since only the driver knows what it did. Mounts stay in place while
 * the agent or the driver is down.
 */
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import { volumeInUse } from '../../../schemas/kinds/storage/attachments.js';
import type { CsiVolumeInfo } from '../../../schemas/messages/csi-volumes.js';
import type { Pod } from '../../../schemas/meta/object.js';
import type { RootWork } from '../../root-work/root-tasks.js';
import type { FsGroup } from '../fs-group.js';
import { isMounted } from '../mounts.js';
import { VolumeError } from '../pod-volumes.js';
import { reportIfSlow } from '../slow-ownership.js';
import type { CsiDriver } from './csi-driver.js';
import { expandVolume, nodeCapabilities, publishVolume, unpublishVolume } from './csi-messages.js';
import { publishRequest } from './csi-requests.js';
import { capabilityOf, type CsiVolume, hasGrown, shouldApplyFsGroup, validateLifecycleMode } from './csi-volume.js';
import { type MountRecord, MountRecords, removeEmpty } from './mount-records.js';
import { type VolumeIdentity, volumeIdentityOf, StagedVolumes } from './staged-volumes.js';
import { volumeContext } from './volume-context.js';
import { KeyedMutex } from '../../../runtime/process/keyed-mutex.js';

export interface CsiVolumesDependencies {
  /** The kubelet directory. */
  readonly root: string;
  /** Throws VolumeError if the driver is not registered. */
  readonly driver: (name: string) => CsiDriver;
  readonly asRoot: RootWork;
  readonly clock: Clock;
  /** Identifies the machine's current boot. */
  readonly bootId: string;
}

const ATTACH_POLL_MS = 500;
const ATTACH_TRIES_MAX = 20;

/** Reads and updates the API objects of one volume. */
export interface CsiSources {
  getVolumeInfo(): Promise<CsiVolumeInfo>;
  token(audience: string, expirationSeconds: number): Promise<{ token: string; expiresAtMs: number }>;
  /** Reports that the filesystem has been resized to the volume's size. */
  reportResized(): Promise<void>;
  /** Reports that the pod is waiting for a slow change of ownership. */
  ownershipIsSlow(): void;
}

/** The volume's name in a Node's `status.volumesInUse`. */
const uniqueName = ({ driverName, volumeHandle }: VolumeIdentity): string => volumeInUse(driverName, volumeHandle);

export class CsiVolumes {
  readonly #records: MountRecords;
  readonly #staged: StagedVolumes;
  readonly #mutex = new KeyedMutex();
  /** Unique volume names by mount directory. */
  readonly #inUse = new Map<string, string>();

  constructor(private readonly deps: CsiVolumesDependencies) {
    this.#records = new MountRecords(deps.root);
    this.#staged = new StagedVolumes(deps.root, deps.bootId, this.#records);
  }

  /** Loads the mount records that an earlier agent left. */
  async open(): Promise<void> {
    for (const [recordPath, record] of await this.#records.all()) this.#inUse.set(recordPath, uniqueName(record));
  }

  /** The volumes that must not be detached. */
  get inUse(): readonly string[] {
    return [...new Set(this.#inUse.values())].sort();
  }

  /**
   * Whether the volume was fully set up since the last boot, so that no driver call is needed. `path` is the result of
   * `setUp`.
   */
  async isSetUp(path: string): Promise<boolean> {
    return (await this.#records.read(dirname(path)))?.doneIn === this.deps.bootId;
  }

  /** Returns the path of the mounted directory or device. Throws VolumeError or GrpcError. */
  setUp(pod: Pod, volume: CsiVolume, sources: CsiSources, group: FsGroup | undefined): Promise<string> {
    const recordPath = this.#records.directoryOf(pod.metadata.uid, volume.name);
    const target = join(recordPath, 'mount');
    return this.#mutex.run(uniqueName(volumeIdentityOf(volume)), async () => {
      if (await this.isSetUp(target)) return target;
      const driver = this.deps.driver(volume.driver);
      const facts = await this.#waitForVolumeInfo(sources);
      const problem = validateLifecycleMode(volume, facts.driver) ?? findAttachProblem(facts);
      if (problem) throw new VolumeError(problem);
      const record = recordOf(volume);
      await this.#records.write(recordPath, record);
      this.#inUse.set(recordPath, uniqueName(record));
      await this.#staged.stage(driver, volume, facts, group);
      await this.#publish(driver, pod, volume, target, facts, sources, group);
      if (
        group &&
        !driver.can.has(nodeCapabilities.setGroup) &&
        shouldApplyFsGroup(volume, facts.driver?.fsGroupPolicy)
      )
        await reportIfSlow(this.deps.asRoot({ kind: 'group', path: target, group }), this.deps.clock, () =>
          sources.ownershipIsSlow(),
        );
      await this.#records.write(recordPath, { ...record, doneIn: this.deps.bootId });
      return target;
    });
  }

  /**
   * Republishes the volume if the driver requires it, and resizes the filesystem after an expansion. A failure leaves
   * everything as it was.
   */
  async refresh(pod: Pod, volume: CsiVolume, sources: CsiSources, group: FsGroup | undefined): Promise<void> {
    const target = join(this.#records.directoryOf(pod.metadata.uid, volume.name), 'mount');
    await this.#mutex.run(uniqueName(volumeIdentityOf(volume)), async () => {
      if (!(await this.isSetUp(target))) return;
      const driver = this.deps.driver(volume.driver);
      const facts = await sources.getVolumeInfo();
      if (facts.driver?.requiresRepublish) await this.#publish(driver, pod, volume, target, facts, sources, group);
      if (!hasGrown(volume, facts) || !driver.can.has(nodeCapabilities.expand)) return;
      await driver.call(expandVolume, {
        volumeId: volume.handle,
        path: target,
        range: { requiredBytes: volume.bytes },
        stagingPath: this.#staged.pathOf(driver, volume),
        capability: capabilityOf(volume, driver.can, undefined),
        secrets: facts.secrets.expand,
      });
      await sources.reportResized();
    });
  }

  /** Tears down all CSI volumes of a pod. Throws VolumeError or GrpcError, and can then be retried. */
  async tearDown(podUid: string): Promise<void> {
    for (const recordPath of await this.#records.ofPod(podUid)) {
      const record = await this.#records.read(recordPath);
      if (record) await this.#mutex.run(uniqueName(record), () => this.#undo(recordPath, record));
      else await this.#records.remove(recordPath); // The agent was killed before it called the driver.
    }
    await this.#records.forgetPod(podUid);
  }

  /** Waits for the attachment. Sidecars attach within seconds, so reporting an error at once would be a false alarm. */
  async #waitForVolumeInfo(sources: CsiSources): Promise<CsiVolumeInfo> {
    for (let tries = 1; ; tries++) {
      const facts = await sources.getVolumeInfo();
      if (tries === ATTACH_TRIES_MAX || findAttachProblem(facts) === undefined || facts.attachment?.error) return facts;
      await sleep(this.deps.clock, ATTACH_POLL_MS);
    }
  }

  async #publish(
    driver: CsiDriver,
    pod: Pod,
    volume: CsiVolume,
    targetPath: string,
    info: CsiVolumeInfo,
    sources: CsiSources,
    group: FsGroup | undefined,
  ): Promise<void> {
    const stagingPath = this.#staged.pathOf(driver, volume);
    const mounting = { volume, info, can: driver.can, gid: group?.gid, stagingPath };
    const context = await volumeContext(pod, volume, info, sources);
    await driver.call(publishVolume, publishRequest(mounting, targetPath, context));
  }

  async #undo(recordPath: string, record: MountRecord): Promise<void> {
    const driver = this.deps.driver(record.driverName);
    const target = join(recordPath, 'mount');
    await driver.call(unpublishVolume, { volumeId: record.volumeHandle, targetPath: target });
    if (await isMounted(target))
      throw new VolumeError(`driver ${record.driverName} left ${target} mounted after NodeUnpublishVolume`);
    // Drivers should remove the target, but not all do.
    await rm(target, { force: true }).catch(() => removeEmpty(target));
    if (!(await this.#isUsedElsewhere(recordPath, record))) await this.#staged.unstage(driver, record);
    await this.#records.remove(recordPath);
    this.#inUse.delete(recordPath);
  }

  async #isUsedElsewhere(recordPath: string, record: VolumeIdentity): Promise<boolean> {
    const others = [...(await this.#records.all())].filter(([each]) => each !== recordPath);
    return others.some(([, other]) => uniqueName(other) === uniqueName(record));
  }
}

const recordOf = (volume: CsiVolume): MountRecord => ({
  ...volumeIdentityOf(volume),
  specVolID: volume.name,
  volumeLifecycleMode: volume.isInline ? 'Ephemeral' : 'Persistent',
});

function findAttachProblem({ attachment }: CsiVolumeInfo): string | undefined {
  if (!attachment || attachment.attached) return undefined;
  return attachment.error ? `failed to attach volume: ${attachment.error}` : 'volume is not attached to this node yet';
}
