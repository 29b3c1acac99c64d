/**
 * Keeps the VOLUME directories of a stack's pod that have no claim, until the service's next pod, a claim or the trash
 * takes them. A directory is only ever moved, so it has one user and is never partly there. One that a claim has taken
 * leaves a symlink, which is passed on too, so that a rollback to a template without the claim finds the data.
 */
import { existsSync, lstatSync, readdirSync } from 'node:fs';
import { mkdir, readdir, realpath, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { writeFileAtomic } from '../../runtime/process/atomic-file.js';
import type { TrashItem } from '../../schemas/messages/deleted-volumes.js';
import type { NamespaceIdentity } from '../../schemas/messages/node-link.js';
import { KeyedMutex } from '../../runtime/process/keyed-mutex.js';
import type { RootWork } from '../root-work/root-tasks.js';
import type { LazyTrash } from './lazy-trash.js';
import type { PodDirectories } from './pod-directories.js';
import {
  asDeletedClaim,
  formatOwner,
  formatRetained,
  isProvisional,
  parseRetained,
  type RetainedVolume,
  type VolumeOwner,
} from './unclaimed-names.js';

/** Among a pod's files. It is on disk because the agent does not know an orphan's Pod. */
export const OWNER_FILE = 'volume-owner';
const OWNER_BYTES_MAX = 256;

export type FindNamespace = (name: string) => Promise<NamespaceIdentity | undefined>;
type Filter = (volume: RetainedVolume) => boolean;

const entriesIn = (directory: string) => (existsSync(directory) ? readdirSync(directory, { withFileTypes: true }) : []);
const isDirectory = (path: string): boolean => lstatSync(path).isDirectory();

/** Returns the paths of a pod's VOLUME directories, and of the symlinks that stand for them. */
export const volumesInPod = (podDirectory: string): string[] =>
  entriesIn(join(podDirectory, 'files')).flatMap((entry) => (entry.isFile() ? [] : join(entry.parentPath, entry.name)));

/** All methods are idempotent. */
export class UnclaimedVolumes {
  readonly #mutex = new KeyedMutex();

  constructor(
    private readonly root: string,
    private readonly pods: PodDirectories,
    private readonly asRoot: RootWork,
    private readonly trash: LazyTrash,
  ) {}

  /** Without an owner, the directories are deleted with the pod. A provisional owner replaces no other. */
  setOwner(podUid: string, owner: VolumeOwner | undefined): Promise<void> {
    return this.#mutex.run('', async () => {
      const file = this.#fileOf(podUid, OWNER_FILE);
      if (!owner) return rm(file, { force: true });
      const before = await this.pods.readFile(podUid, OWNER_FILE, OWNER_BYTES_MAX);
      if (before === formatOwner(owner) || (before && isProvisional(owner))) return;
      await mkdir(dirname(file), { recursive: true, mode: 0o700 });
      await writeFileAtomic(file, formatOwner(owner), 0o600);
    });
  }

  hasOwner(podUid: string): boolean {
    return existsSync(this.#fileOf(podUid, OWNER_FILE));
  }

  isUsedBy(podUid: string): boolean {
    return volumesInPod(this.pods.of(podUid)).length > 0;
  }

  /** Makes an emptyDir the pod's directory `name`, unless it has one. A running container keeps writing to it. */
  adopt(podUid: string, emptyDir: string, name: string, { evenIfEmpty = false } = {}): Promise<void> {
    return this.#mutex.run('', async () => {
      const [from, to] = [this.pods.volume(podUid, emptyDir), this.#fileOf(podUid, name)];
      if (existsSync(to) || !existsSync(from) || !isDirectory(from)) return;
      // That of a pod that has not started would hide the data to inherit. An agent without root may be unable to look.
      if (!evenIfEmpty && (await readdir(from).catch(() => undefined))?.length === 0) return;
      await mkdir(dirname(to), { recursive: true, mode: 0o700 });
      await this.asRoot({ kind: 'move', from, to, leavesLink: true, isInUse: true });
    });
  }

  /** Takes the directories out of a pod whose containers have stopped for good. */
  retain(podUid: string): Promise<void> {
    return this.#mutex.run('', async () => {
      if (!this.hasOwner(podUid)) return;
      const owner = await this.pods.readFile(podUid, OWNER_FILE, OWNER_BYTES_MAX);
      for (const from of volumesInPod(this.pods.of(podUid))) {
        await mkdir(this.root, { recursive: true, mode: 0o700 });
        await this.asRoot({ kind: 'move', from, to: join(this.root, `${owner}_${basename(from)}_${podUid}`) });
      }
    });
  }

  retained(): RetainedVolume[] {
    return entriesIn(this.root).flatMap(({ name }) => parseRetained(name) ?? []);
  }

  list(): TrashItem[] {
    return this.retained().flatMap((volume) => {
      const found = lstatSync(this.#pathOf(volume), { throwIfNoEntry: false });
      return found?.isDirectory() ? { ...asDeletedClaim(volume), deletedAt: found.ctime.toISOString() } : [];
    });
  }

  /** Gives the directory that was retained last to a pod that has none, or to the empty volume at `claimPath`. */
  inherit(owner: VolumeOwner, name: string, podUid: string, claimPath?: string): Promise<void> {
    return this.#mutex.run('', async () => {
      const [from] = this.retained()
        .filter((volume) => formatOwner(volume) === formatOwner(owner) && volume.name === name)
        .map((volume) => this.#pathOf(volume))
        .filter(claimPath ? isDirectory : existsSync)
        .sort((a, b) => lstatSync(b).ctimeMs - lstatSync(a).ctimeMs);
      const own = this.#fileOf(podUid, name);
      if (!from || existsSync(own)) return;
      const to = claimPath ? await realpath(claimPath) : own;
      await this.asRoot({ kind: 'move', from, to, leavesLink: claimPath !== undefined });
    });
  }

  /** Makes a pod's directory the empty volume at `claimPath`. A running container keeps writing to it. */
  moveToClaim(podUid: string, namePrefix: string, claimPath: string): Promise<void> {
    return this.#mutex.run('', async () => {
      const from = volumesInPod(this.pods.of(podUid)).find(
        (one) => basename(one).startsWith(namePrefix) && isDirectory(one),
      );
      if (from) await this.asRoot({ kind: 'move', from, to: claimPath, leavesLink: true, isInUse: true });
    });
  }

  /** Moves retained directories into the trash. */
  discard(isSelected: Filter): Promise<void> {
    return this.#mutex.run('', async () => {
      for (const volume of this.retained().filter(isSelected)) {
        const path = this.#pathOf(volume);
        if (isDirectory(path)) await (await this.trash.open()).add(asDeletedClaim(volume), path);
        else await rm(path);
      }
    });
  }

  /**
   * Completes provisional owners, and removes symlinks to deleted claims. A namespace that is missing or has another UID
   * is no reason to discard data, because a restore of an older backup has the same effect. The control plane finds
   * only the namespaces of this node's pods, so another owner stays provisional until its next pod arrives.
   */
  async reconcile(findNamespace: FindNamespace, isSelected: Filter = () => true): Promise<void> {
    await this.discard((volume) => !existsSync(this.#pathOf(volume)));
    const provisional = this.retained().filter(isProvisional).filter(isSelected);
    for (const [name, volumes] of Map.groupBy(provisional, ({ namespace }) => namespace)) {
      const namespace = await findNamespace(name);
      await this.#mutex.run('', async () => {
        for (const volume of volumes) {
          const from = this.#pathOf(volume);
          if (namespace && namespace.createdMs <= Number(volume.scope) && existsSync(from))
            await this.asRoot({ kind: 'move', from, to: this.#pathOf({ ...volume, scope: namespace.uid }) });
        }
      });
    }
  }

  readonly #pathOf = (volume: RetainedVolume): string => join(this.root, formatRetained(volume));
  readonly #fileOf = (podUid: string, name: string): string => join(this.pods.of(podUid), 'files', name);
}
