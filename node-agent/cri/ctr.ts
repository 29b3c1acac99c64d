/** Imports and mounts images with containerd's own client, because CRI can do neither. */
import { spawn } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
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

/** What `ctr images import` prints for each name, in version 1 and in version 2. */
const NAMED_IMAGE = /^unpacking (?!import-)|^(?!import-)\S+\s+saved\b/m;
const OUTPUT_CHARACTERS_MAX = 1024 ** 2;
/** Enough to unpack many gigabytes onto an SD card. */
const DEADLINE_MS = 3_600_000;

export class Ctr {
  constructor(private readonly options: CtrOptions) {}

  /** Loads the archive of `docker save`, or an OCI archive. Throws RuntimeError. */
  async import(archive: Readable): Promise<void> {
    const output = await this.#run(['images', 'import', ...this.#snapshotter, '-'], archive);
    // containerd would discard the images without a word.
    if (!NAMED_IMAGE.test(output))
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

  /** Resolves with the start of its output. */
  #run(args: readonly string[], input?: Readable): Promise<string> {
    const { program, socketPath } = this.options;
    const words = ['--address', socketPath, '--namespace', CONTAINERD_NAMESPACE, ...args];
    const child = spawn(program, words, { stdio: 'pipe', timeout: DEADLINE_MS });
    let [output, errors] = ['', ''];
    child.stdout
      .setEncoding('utf8')
      .on('data', (text: string) => (output = (output + text).slice(0, OUTPUT_CHARACTERS_MAX)));
    child.stderr
      .setEncoding('utf8')
      .on('data', (text: string) => (errors = (errors + text).slice(-OUTPUT_CHARACTERS_MAX)));
    child.stdin.on('error', () => {}); // The exit code reports it.
    if (input) input.pipe(child.stdin);
    else child.stdin.end();
    return new Promise((resolve, reject) => {
      const fail = (reason: string) => reject(new RuntimeError('invalid', reason));
      input?.once('error', ({ message }) => {
        fail(message);
        child.kill();
      });
      child.once('error', ({ message }) => fail(`cannot run ctr (${message}): install containerd's client`));
      child.once('close', (code) =>
        code === 0 ? resolve(output) : fail(errors.trim().split('\n').at(-1) || `ctr exited with code ${code}`),
      );
    });
  }
}
