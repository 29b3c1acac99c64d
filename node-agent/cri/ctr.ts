/** Imports and mounts images with containerd's own client, because CRI can do neither. */
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { awaitProgram } from '../../runtime/programs/await-program.js';
import { startProgram } from '../../runtime/programs/start-program.js';
import { isMounted } from '../volumes/mounts.js';
import { RuntimeError } from '../containers/container-runtime.js';
import { CONTAINERD_NAMESPACE } from './methods.js';

export interface CtrOptions {
  /** The path of `ctr`. */
  readonly program: string;
  readonly socketPath: string;
  /** containerd's default if absent. */
  readonly snapshotter?: string | undefined;
}

/** In the manifest of `docker save` or the index of an OCI archive. The output of `ctr` varies too much to tell. */
const IMAGE_NAME = /"RepoTags"\s*:\s*\[\s*"|"(io\.containerd\.image|org\.opencontainers\.image\.ref)\.name"/;
const OVERLAP_CHARACTERS = 100;
const OUTPUT_CHARACTERS_MAX = 2_000;
/** Enough to unpack many gigabytes onto an SD card. */
const DEADLINE_MS = 3_600_000;

export class Ctr {
  constructor(private readonly options: CtrOptions) {}

  /** Loads the archive of `docker save`, or an OCI archive. Throws RuntimeError. */
  async import(archive: Readable): Promise<void> {
    let [isNamed, text] = [false, ''];
    const running = this.#run(['images', 'import', ...this.#snapshotter, '-'], archive);
    archive.on('data', (chunk: Buffer) => {
      if (!isNamed) isNamed = IMAGE_NAME.test((text = text.slice(-OVERLAP_CHARACTERS) + chunk.toString('latin1')));
    });
    await running;
    // containerd discards such images without a word.
    if (!isNamed)
      throw new RuntimeError(
        'invalid',
        'the archive names no image: save the image by its name and tag, not by its ID',
      );
  }

  /** Mounts an image read-only at `directory` while `work` runs. Throws RuntimeError. */
  async withImage(id: string, directory: string, work: () => Promise<void>): Promise<void> {
    await this.#unmount(directory);
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    try {
      await this.#run(['images', 'mount', ...this.#snapshotter, id, directory]);
      await work();
    } finally {
      await this.#unmount(directory);
    }
  }

  /** Removes the mounts that a killed agent has left in a directory. */
  async unmountAll(parent: string): Promise<void> {
    mkdirSync(parent, { recursive: true, mode: 0o700 });
    for (const name of readdirSync(parent)) await this.#unmount(join(parent, name));
  }

  /** `ctr` fails if there is no snapshot to remove. */
  async #unmount(directory: string): Promise<void> {
    await this.#run(['images', 'unmount', '--rm', ...this.#snapshotter, directory]).catch(() => {});
    if (!(await isMounted(directory))) rmSync(directory, { recursive: true, force: true });
  }

  get #snapshotter(): readonly string[] {
    return this.options.snapshotter ? ['--snapshotter', this.options.snapshotter] : [];
  }

  async #run(args: readonly string[], input?: Readable): Promise<void> {
    const { program, socketPath } = this.options;
    const words = ['--address', socketPath, '--namespace', CONTAINERD_NAMESPACE, ...args];
    const child = startProgram(program, words, { stdio: [input ? 'pipe' : 'ignore', 'ignore', 'pipe'] });
    const { code, stderr, error } = await awaitProgram(child, { deadlineMs: DEADLINE_MS }, input);
    if (error && child.pid === undefined)
      throw new RuntimeError('invalid', `cannot run ctr (${error.message}): install containerd's client`);
    if (error) throw new RuntimeError('invalid', error.message);
    const lastLine = stderr.slice(-OUTPUT_CHARACTERS_MAX).trim().split('\n').at(-1);
    if (code !== 0) throw new RuntimeError('invalid', lastLine || `ctr exited with code ${code}`);
  }
}
