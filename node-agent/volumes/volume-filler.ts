/** The unprivileged half of filling a volume from an image: decides whether to, and fetches the image's files. */
import { createWriteStream, existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { RuntimeError } from '../containers/container-runtime.js';
import { KeyedMutex } from '../../runtime/process/keyed-mutex.js';
import type { RootWork } from '../root-work/root-tasks.js';
import { hasData, isLeftover } from './fill-volume.js';
import { writersOf } from './fs-group.js';
import type { PodDirectories } from './pod-directories.js';
import { type FilledPod, type ReadArchive, VolumeError } from './pod-volumes.js';

export class VolumeFiller {
  /** By inode, because each pod may reach a shared volume by another path. */
  readonly #turns = new KeyedMutex();

  constructor(
    private readonly pods: PodDirectories,
    private readonly asRoot: RootWork,
  ) {}

  /** A pod that shares the volume waits here until it is complete. Throws VolumeError, or RuntimeError `unavailable`. */
  async fill(pod: FilledPod, name: string, path: string, read: ReadArchive): Promise<void> {
    try {
      const found = await stat(path);
      if (found.isDirectory()) await this.#turns.run(`${found.dev} ${found.ino}`, () => this.#fill(pod, path, read));
    } catch (error) {
      if (error instanceof RuntimeError && error.kind === 'unavailable') throw error;
      throw new VolumeError(`failed to fill volume "${name}" from the image: ${(error as Error).message}`);
    }
  }

  async #fill(pod: FilledPod, volume: string, read: ReadArchive): Promise<void> {
    // An agent that is not root may be unable to look. The root task then decides.
    const names = await readdir(volume).catch(() => []);
    if (hasData(names) && !names.some(isLeftover)) return;
    const { uid } = pod.metadata;
    const parent = join(this.pods.of(uid), 'filling');
    await mkdir(parent, { recursive: true, mode: 0o700 });
    const scratch = await mkdtemp(join(parent, 'image-'));
    try {
      const archive = join(scratch, 'files.tar');
      await read((stream) => pipeline(stream, createWriteStream(archive)));
      const source = existsSync(archive) ? { archive, scratch, group: writersOf(pod) } : undefined;
      await this.asRoot({ kind: 'fill', volume, id: uid, source });
    } finally {
      await this.asRoot({ kind: 'remove', path: scratch });
    }
  }
}
