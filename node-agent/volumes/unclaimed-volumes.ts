/**
 * Keeps the VOLUME directories of a stack's pod that have no claim, until the service's next pod or a claim takes them.
 * A directory is only ever renamed, so it has one user and is never partly there. Between pods it is
 * `<root>/<namespace>_<scope>_<name>_<pod uid>`. One that a claim has taken leaves a symlink, which is passed on too.
 */
import { existsSync, lstatSync, readdirSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { writeFileAtomic } from '../../runtime/process/atomic-file.js';
import { KeyedMutex } from '../keyed-mutex.js';
import type { RootWork } from '../root-work/root-tasks.js';
import type { PodDirectories } from './pod-directories.js';

/** The subdirectory of the data directory that holds them between pods. */
export const unclaimedVolumes = 'unclaimed-volumes';

/** Among a pod's files: `<namespace>_<scope>`. It is on disk because the agent does not know an orphan's Pod. */
const OWNER_FILE = 'volume-owner';
const OWNER_BYTES_MAX = 256;

export interface VolumeOwner {
  readonly namespace: string;
  /** Differs between stacks, and between namespaces of the same name. */
  readonly scope: string;
}

const namesIn = (directory: string): string[] => (existsSync(directory) ? readdirSync(directory) : []);
const isDirectory = (path: string): boolean => lstatSync(path).isDirectory();

/** All methods are idempotent. */
export class UnclaimedVolumes {
  readonly #mutex = new KeyedMutex();

  constructor(
    private readonly root: string,
    private readonly pods: PodDirectories,
    private readonly asRoot: RootWork,
  ) {}

  /** Without an owner, the directories are deleted with the pod. */
  setOwner(podUid: string, owner: VolumeOwner | undefined): Promise<void> {
    return this.#mutex.run('', async () => {
      const file = join(this.#filesOf(podUid), OWNER_FILE);
      if (!owner) return rm(file, { force: true });
      if (existsSync(file)) return;
      await mkdir(dirname(file), { recursive: true, mode: 0o700 });
      await writeFileAtomic(file, `${owner.namespace}_${owner.scope}`, 0o600);
    });
  }

  /** Takes the directories out of a pod whose containers have stopped for good. */
  retain(podUid: string): Promise<void> {
    return this.#mutex.run('', async () => {
      const files = this.#filesOf(podUid);
      if (!existsSync(join(files, OWNER_FILE))) return;
      const owner = await this.pods.readFile(podUid, OWNER_FILE, OWNER_BYTES_MAX);
      for (const name of namesIn(files)) {
        const from = join(files, name);
        if (lstatSync(from).isFile()) continue;
        await mkdir(this.root, { recursive: true, mode: 0o700 });
        await this.asRoot({ kind: 'move', from, to: join(this.root, `${owner}_${name}_${podUid}`) });
      }
    });
  }

  /** Whether such a directory is retained for any scope. */
  has(namespace: string, name: string): boolean {
    return namesIn(this.root).some((entry) => entry.startsWith(`${namespace}_`) && entry.includes(`_${name}_`));
  }

  /** Gives the directory that was retained last to a pod that has none, or to the empty volume at `claimPath`. */
  inherit({ namespace, scope }: VolumeOwner, name: string, podUid: string, claimPath?: string): Promise<void> {
    return this.#mutex.run('', async () => {
      const [from] = namesIn(this.root)
        .filter((entry) => entry.startsWith(`${namespace}_${scope}_${name}_`))
        .map((entry) => join(this.root, entry))
        .filter(claimPath ? isDirectory : existsSync)
        .sort((a, b) => lstatSync(b).ctimeMs - lstatSync(a).ctimeMs);
      const own = join(this.#filesOf(podUid), name);
      if (from && !existsSync(own)) await this.asRoot({ kind: 'move', from, to: claimPath ?? own });
    });
  }

  /** Makes a pod's directory the empty volume at `claimPath`. A running container keeps writing to it. */
  moveToClaim(podUid: string, namePrefix: string, claimPath: string): Promise<void> {
    return this.#mutex.run('', async () => {
      const files = this.#filesOf(podUid);
      const name = namesIn(files).find((one) => one.startsWith(namePrefix) && isDirectory(join(files, one)));
      if (name) await this.asRoot({ kind: 'move', from: join(files, name), to: claimPath, leavesLink: true });
    });
  }

  #filesOf(podUid: string): string {
    return join(this.pods.of(podUid), 'files');
  }
}
