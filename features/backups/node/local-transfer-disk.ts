/** The files and pods of a real node, as transfers see them. */
import { lstatSync, readFileSync } from 'node:fs';
import { readdir, readlink } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { PodWorker } from '../../../node-agent/pod/pod-worker.js';
import { isMounted } from '../../../node-agent/volumes/mounts.js';
import type { VolumeDisk } from '../../../node-agent/volumes/pod-volumes.js';
import { writeFileAtomic } from '../../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../../runtime/process/make-directory.js';
import { flushDirectory } from '../../../runtime/process/sync-directory.js';
import { claimNameOf } from '../../../schemas/kinds/pod/pod-claims.js';
import type { DeletedClaim } from '../../../schemas/messages/deleted-volumes.js';
import type { VolumeDirectory } from '../../../schemas/messages/node-link.js';
import type { TransferDisk } from './transfer-steps.js';

export type KnownPod = Pick<PodWorker, 'uid' | 'pod' | 'stopped' | 'configChanged'>;

export class LocalTransferDisk implements TransferDisk {
  constructor(
    private readonly disk: VolumeDisk,
    private readonly pods: () => Iterable<KnownPod>,
  ) {}

  readonly pathOf = (name: string): string => join(this.disk.directories.root, name);
  readonly nameOf = (volume: VolumeDirectory): string => basename(this.disk.directories.pathOf(volume));
  readonly exists = (name: string): boolean => lstatSync(this.pathOf(name), { throwIfNoEntry: false }) !== undefined;

  read(name: string): string | undefined {
    return this.exists(name) ? readFileSync(this.pathOf(name), 'utf8') : undefined;
  }

  async write(name: string, text: string): Promise<void> {
    ensureDirectory(this.disk.directories.root, 0o700);
    await writeFileAtomic(this.pathOf(name), text, 0o600);
  }

  async rename(from: string, to: string): Promise<void> {
    await this.disk.asRoot({ kind: 'move', from: this.pathOf(from), to: this.pathOf(to) });
    if (this.exists(from)) throw new Error(`cannot rename ${this.pathOf(from)}: ${to} exists`);
  }

  async remove(name: string): Promise<void> {
    if (!this.exists(name)) return;
    await this.disk.asRoot({ kind: 'remove', path: this.pathOf(name) });
    await flushDirectory(this.disk.directories.root);
  }

  async trash(name: string, claim: DeletedClaim): Promise<void> {
    await (await this.disk.trash.open()).add(claim, this.pathOf(name));
  }

  /** Reads the pods' directories, because orphans and pods that are not adopted yet have no worker. */
  async usersOf(volume: string): Promise<readonly string[]> {
    // These come first: a set-up that ends meanwhile has left its link.
    const users = new Set(this.disk.directories.podsMounting(volume));
    const stopped = new Set([...this.pods()].filter((worker) => worker.stopped).map(({ uid }) => uid));
    for (const pod of await pathsIn(this.disk.podsRoot)) {
      const uid = basename(pod);
      for (const link of [...(await pathsIn(join(pod, 'volumes'))), ...(await pathsIn(join(pod, 'files')))]) {
        const target = await readlink(link).catch(ignoreAbsent);
        if (!target || this.disk.directories.volumeAt(target) !== volume) continue;
        const binds = await Promise.all(
          (await pathsIn(join(pod, 'subpaths', basename(link)))).map((path) => isMounted(path)),
        );
        if (!stopped.has(uid) || binds.includes(true)) users.add(uid);
      }
    }
    return [...users];
  }

  wake({ namespace, claim }: VolumeDirectory): void {
    for (const worker of this.pods()) {
      const { pod } = worker;
      if (pod.metadata.namespace === namespace && pod.spec.volumes?.some((one) => claimNameOf(pod, one) === claim))
        worker.configChanged();
    }
  }
}

const pathsIn = async (directory: string): Promise<string[]> =>
  ((await readdir(directory).catch(ignoreAbsent)) ?? []).map((name) => join(directory, name));

/** EINVAL means that the file is not a link. */
function ignoreAbsent(error: NodeJS.ErrnoException): undefined {
  if (!['ENOENT', 'ENOTDIR', 'EINVAL'].includes(error.code ?? '')) throw error;
}
