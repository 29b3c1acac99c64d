/**
 * Manages the directories that back persistent volumes. They are named `<root>/<namespace>_<claim>_<volume>`, so that
 * users can find their data, and they outlive pods and agents.
 */
import { existsSync } from 'node:fs';
import { chmod, mkdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import type { VolumeDirectory } from '../../schemas/messages/node-link.js';
import type { RootWork } from '../root-work/root-tasks.js';
import { GONE, nameOf } from './directory-names.js';

/** The subdirectory of the data directory that holds these volumes. */
export const claimedVolumes = 'claimed-volumes';
/** The subdirectory that holds image volumes. */
export const imageVolumes = 'image-volumes';

/** World-writable, because containers may run as any user. Only its owner can enter the data directory. */
const MODE = 0o777;

export class VolumeDirectories {
  /** Removals in progress, by path. */
  readonly #removals = new Map<string, Promise<void>>();

  constructor(
    private readonly root: string,
    private readonly asRoot: RootWork,
  ) {}

  /** An existing directory is left unchanged, including the modes that pods have set. Throws VolumeError. */
  async create(directory: VolumeDirectory): Promise<string> {
    const name = nameOf(directory);
    const [path, fresh] = [join(this.root, name), join(this.root, `.new-${name}`)];
    if (existsSync(path)) return path;
    await mkdir(fresh, { recursive: true, mode: 0o700 });
    await chmod(fresh, MODE); // mkdir's mode is masked by the umask.
    await rename(fresh, path);
    return path;
  }

  /** May be slow. Concurrent calls share one deletion. Throws VolumeError. */
  remove(directory: VolumeDirectory): Promise<void> {
    const name = nameOf(directory);
    const path = join(this.root, name);
    const running = this.#removals.get(path);
    if (running) return running;
    const removal = this.#remove(path, join(this.root, GONE + name)).finally(() => this.#removals.delete(path));
    this.#removals.set(path, removal);
    return removal;
  }

  /** Renames first, so that a partly deleted directory is never mistaken for a volume. */
  async #remove(path: string, gone: string): Promise<void> {
    await rename(path, gone).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error;
    });
    await this.asRoot({ kind: 'remove', path: gone });
  }
}

/** Maps the names of volume directories to their claims, as `namespace/claim`. */
export const ownersOf = (names: readonly string[]): readonly string[] =>
  names.filter((name) => !name.startsWith('.')).map((name) => name.split('_', 2).join('/'));
