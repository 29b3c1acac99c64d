/**
 * What storage drivers have been asked to mount here, in the kubelet's folders and files. Each record is written before its driver is asked, and goes after that has undone it: whatever
 * kills the agent in between, the next one knows what is owed.
 */
import { readdir, readFile, rm, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { writeFileAtomic, temporaryName } from '../../runtime/process/atomic-file.js';
import { makeFolder } from '../../runtime/process/make-folder.js';

const FILE = 'vol_data.json';
export const OF_CSI = 'kubernetes.io~csi';

export interface MountRecord {
  readonly specVolID?: string;
  readonly volumeHandle: string;
  readonly driverName: string;
  readonly volumeLifecycleMode?: string;
  /** The machine's boot in which all was done: with the next one its mounts are gone. */
  readonly doneIn?: string;
}

const isGone = ({ code }: NodeJS.ErrnoException) => code === 'ENOENT' || code === 'ENOTDIR';

export async function namesIn(folder: string): Promise<string[]> {
  return readdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (isGone(error)) return [];
    throw error;
  });
}

export class MountRecords {
  /** `root`: the kubelet's folder. */
  constructor(private readonly root: string) {}

  /** The folder of a pod's volume, with its record. */
  placeOf(podUid: string, volume: string): string {
    return join(this.root, 'pods', podUid, 'volumes', OF_CSI, volume);
  }

  async read(place: string): Promise<MountRecord | undefined> {
    try {
      return JSON.parse(await readFile(join(place, FILE), 'utf8')) as MountRecord;
    } catch (error) {
      if (isGone(error as NodeJS.ErrnoException)) return undefined;
      throw error;
    }
  }

  async write(place: string, record: MountRecord): Promise<void> {
    makeFolder(place, 0o750);
    await writeFileAtomic(join(place, FILE), JSON.stringify(record), 0o600);
  }

  /** With its folder, which has to be empty by then: nobody's files are deleted. */
  async remove(place: string): Promise<void> {
    await rm(join(place, FILE), { force: true });
    await rm(temporaryName(join(place, FILE)), { force: true });
    await rm(join(place, `.${FILE}`), { force: true }); // The temporary name in version 0.1.
    await removeEmpty(place);
  }

  /** The places of all volumes that a pod has. */
  async ofPod(podUid: string): Promise<readonly string[]> {
    const folder = dirname(this.placeOf(podUid, 'any'));
    return (await namesIn(folder)).map((name) => join(folder, name));
  }

  /** The places of all volumes on this machine, with their records. */
  async all(): Promise<ReadonlyMap<string, MountRecord>> {
    const found = new Map<string, MountRecord>();
    for (const uid of await namesIn(join(this.root, 'pods')))
      for (const place of await this.ofPod(uid)) {
        const record = await this.read(place);
        if (record) found.set(place, record);
      }
    return found;
  }

  /** The empty folders of a pod without volumes. */
  async forgetPod(podUid: string): Promise<void> {
    const volumes = dirname(dirname(this.placeOf(podUid, 'any')));
    await removeEmpty(join(volumes, OF_CSI));
    // A restore may have written files there while a volume was not mounted.
    for (const folder of [volumes, dirname(volumes)]) await removeEmpty(folder).catch(() => {});
  }
}

/** Throws where something is in it. */
export async function removeEmpty(folder: string): Promise<void> {
  await rmdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (!isGone(error)) throw error;
  });
}
