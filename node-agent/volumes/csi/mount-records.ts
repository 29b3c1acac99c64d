/**
 * Records the mounts requested from CSI drivers, in the kubelet's directory layout. A record is written before the
 * driver is called and removed after the teardown, so the next agent knows what to clean up after a crash.
 */
import { readdir, readFile, rm, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { writeFileAtomic, temporaryName } from '../../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../../runtime/process/make-directory.js';

const FILE = 'vol_data.json';
export const CSI_DIRECTORY = 'kubernetes.io~csi';

export interface MountRecord {
  readonly specVolID?: string;
  readonly volumeHandle: string;
  readonly driverName: string;
  readonly volumeLifecycleMode?: string;
  /** The boot ID at which the setup was completed. Mounts do not survive a reboot. */
  readonly doneIn?: string;
}

const isGone = ({ code }: NodeJS.ErrnoException) => code === 'ENOENT' || code === 'ENOTDIR';

export async function namesIn(directory: string): Promise<string[]> {
  return readdir(directory).catch((error: NodeJS.ErrnoException) => {
    if (isGone(error)) return [];
    throw error;
  });
}

export class MountRecords {
  /** `root` is the kubelet directory. */
  constructor(private readonly root: string) {}

  /** Returns the directory of a pod's volume, which holds its record. */
  directoryOf(podUid: string, volume: string): string {
    return join(this.root, 'pods', podUid, 'volumes', CSI_DIRECTORY, volume);
  }

  async read(recordPath: string): Promise<MountRecord | undefined> {
    try {
      return JSON.parse(await readFile(join(recordPath, FILE), 'utf8')) as MountRecord;
    } catch (error) {
      if (isGone(error as NodeJS.ErrnoException)) return undefined;
      throw error;
    }
  }

  async write(recordPath: string, record: MountRecord): Promise<void> {
    ensureDirectory(recordPath, 0o750);
    await writeFileAtomic(join(recordPath, FILE), JSON.stringify(record), 0o600);
  }

  /** Also removes the directory, which must be empty by then. No user files are ever deleted. */
  async remove(recordPath: string): Promise<void> {
    await rm(join(recordPath, FILE), { force: true });
    await rm(temporaryName(join(recordPath, FILE)), { force: true });
    await rm(join(recordPath, `.${FILE}`), { force: true }); // The temporary name in version 0.1.
    await removeEmpty(recordPath);
  }

  /** Returns the directories of all CSI volumes of a pod. */
  async ofPod(podUid: string): Promise<readonly string[]> {
    const directory = dirname(this.directoryOf(podUid, 'any'));
    return (await namesIn(directory)).map((name) => join(directory, name));
  }

  /** Returns the records of all CSI volumes on this machine, by directory. */
  async all(): Promise<ReadonlyMap<string, MountRecord>> {
    const found = new Map<string, MountRecord>();
    for (const uid of await namesIn(join(this.root, 'pods')))
      for (const recordPath of await this.ofPod(uid)) {
        const record = await this.read(recordPath);
        if (record) found.set(recordPath, record);
      }
    return found;
  }

  /** Removes the empty directories of a pod that has no volumes left. */
  async forgetPod(podUid: string): Promise<void> {
    const volumes = dirname(dirname(this.directoryOf(podUid, 'any')));
    await removeEmpty(join(volumes, CSI_DIRECTORY));
    // A restore may have written files there while a volume was not mounted.
    for (const directory of [volumes, dirname(volumes)]) await removeEmpty(directory).catch(() => {});
  }
}

/** Throws if the directory is not empty. */
export async function removeEmpty(directory: string): Promise<void> {
  await rmdir(directory).catch((error: NodeJS.ErrnoException) => {
    if (!isGone(error)) throw error;
  });
}
