/** Folders of this machine that are volumes of claims: `<root>/<namespace>_<claim>_<volume>`, so that whoever looks there finds his data. They outlive pods and agents. */
import { existsSync } from 'node:fs';
import { chmod, mkdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import type { VolumeDirectory } from '../../schemas/messages/node-link.js';
import type { RootWork } from '../root-work/root-tasks.js';
import { VolumeError } from './pod-volumes.js';

/** Where they are in a data folder. */
export const claimedVolumes = 'claimed-volumes';
/** The same for images whose files are volumes. */
export const imageVolumes = 'image-volumes';

/** Images run as any user. Nobody else gets here: the data folder is its owner's. */
const MODE = 0o777;
/** File systems that encrypt names have room for 143 characters. */
const OWNER_CHARACTERS_MAX = 90;

export class VolumeFolders {
  /** By path. */
  readonly #removals = new Map<string, Promise<void>>();

  constructor(
    private readonly root: string,
    private readonly asRoot: RootWork,
  ) {}

  /** One that is there stays as it is, with the modes that its pods gave it. Throws VolumeError. */
  async make(folder: VolumeDirectory): Promise<string> {
    const name = nameOf(folder);
    const [path, fresh] = [join(this.root, name), join(this.root, `.new-${name}`)];
    if (existsSync(path)) return path;
    await mkdir(fresh, { recursive: true, mode: 0o700 });
    await chmod(fresh, MODE); // mkdir's mode is cut by the umask.
    await rename(fresh, path);
    return path;
  }

  /** It may take long. Whoever asks again meanwhile waits for the same deletion. Throws VolumeError. */
  remove(folder: VolumeDirectory): Promise<void> {
    const name = nameOf(folder);
    const path = join(this.root, name);
    const running = this.#removals.get(path);
    if (running) return running;
    const removal = this.#remove(path, join(this.root, `.gone-${name}`)).finally(() => this.#removals.delete(path));
    this.#removals.set(path, removal);
    return removal;
  }

  /** Renamed first: what is half deleted is never taken for somebody's data. */
  async #remove(path: string, gone: string): Promise<void> {
    await rename(path, gone).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error;
    });
    await this.asRoot({ kind: 'remove', path: gone });
  }
}

function nameOf({ namespace, claim, volume }: VolumeDirectory): string {
  for (const name of [namespace, claim, volume]) {
    if (!/^[a-z0-9][a-z0-9.-]*$/.test(name)) throw new VolumeError(`${JSON.stringify(name)} is no name`);
  }
  return `${`${namespace}_${claim}`.slice(0, OWNER_CHARACTERS_MAX)}_${volume}`;
}

/** Whose they are, as `namespace/claim`, of names in such a folder. */
export const ownersOf = (names: readonly string[]): readonly string[] =>
  names.filter((name) => !name.startsWith('.')).map((name) => name.split('_', 2).join('/'));
