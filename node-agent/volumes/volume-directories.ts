/**
 * Manages the directories that back persistent volumes. They are named `<root>/<namespace>_<claim>_<volume>`, so that
 * users can find their data, and they outlive pods and agents.
 */
import { existsSync, readdirSync } from 'node:fs';
import { chmod, mkdir, rename, stat } from 'node:fs/promises';
import { basename, dirname, join, relative, sep } from 'node:path';
import type { VolumeDirectory } from '../../schemas/messages/node-link.js';
import type { RootWork } from '../root-work/root-tasks.js';
import { describeHold, GONE, HOLD, nameOf, parseName } from './directory-names.js';
import { VolumeError } from './pod-volumes.js';

/** The subdirectory of the data directory that holds these volumes. */
export const claimedVolumes = 'claimed-volumes';
/** The subdirectory that holds image volumes. */
export const imageVolumes = 'image-volumes';

/** World-writable, because containers may run as any user. Only its owner can enter the data directory. */
const MODE = 0o777;
/** Only for a directory of root. In another user's, root without capabilities could not write. */
const DOCKER_MODE = 0o755;

export class VolumeDirectories {
  /** Removals in progress, by path. */
  readonly #removals = new Map<string, Promise<void>>();
  readonly #setUps = new Set<{ readonly podUid: string; readonly volume: string }>();

  constructor(
    readonly root: string,
    private readonly asRoot: RootWork,
  ) {}

  /** The directory may be missing. A retained volume may be bound to another claim than the one in its name. */
  pathOf(directory: VolumeDirectory): string {
    const names = existsSync(this.root) ? readdirSync(this.root) : [];
    return join(this.root, names.find((name) => parseName(name)?.volume === directory.volume) ?? nameOf(directory));
  }

  /** Translates a volume's path in any data directory to this one. Other paths stay. */
  relocate(path: string): string {
    return basename(dirname(path)) === claimedVolumes ? join(this.root, basename(path)) : path;
  }

  /** The name of the volume that contains the path, if any. */
  volumeAt(path: string): string | undefined {
    return parseName(relative(this.root, path).split(sep)[0]!)?.volume;
  }

  /** Runs `setUp` unless the path is in a held volume. A hold that comes meanwhile finds the pod in `podsMounting`. */
  async mount(podUid: string, path: string, setUp: () => Promise<string>): Promise<string> {
    const volume = this.volumeAt(path);
    if (volume === undefined) return setUp();
    assertNotHeld(this.root, volume);
    const entry = { podUid, volume };
    this.#setUps.add(entry);
    return setUp().finally(() => this.#setUps.delete(entry));
  }

  podsMounting(volume: string): string[] {
    return [...this.#setUps].filter((entry) => entry.volume === volume).map(({ podUid }) => podUid);
  }

  /** An existing directory is left unchanged, including the modes that pods have set. Throws VolumeError. */
  async create(directory: VolumeDirectory): Promise<string> {
    const name = nameOf(directory);
    const [path, fresh] = [join(this.root, name), join(this.root, `.new-${name}`)];
    if (existsSync(path)) return path;
    await mkdir(fresh, { recursive: true, mode: 0o700 });
    const mode = directory.isOfStack && (await stat(fresh)).uid === 0 ? DOCKER_MODE : MODE;
    await chmod(fresh, mode); // mkdir's mode is masked by the umask.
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

/** Throws VolumeError. */
export function assertNotHeld(root: string, volume: string): void {
  const hold = join(root, HOLD + volume);
  if (existsSync(hold)) throw new VolumeError(describeHold(hold));
}

/** Maps the names of volume directories to their claims, as `namespace/claim`. */
export const ownersOf = (names: readonly string[]): readonly string[] =>
  names.filter((name) => !name.startsWith('.')).map((name) => name.split('_', 2).join('/'));
