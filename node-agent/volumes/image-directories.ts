/**
 * Manages image volumes. Each image is unpacked once into a directory that the pods' volumes symlink to, and is deleted
 * with the last pod that uses it.
 */
import { existsSync } from 'node:fs';
import { lstat, mkdir, readdir, readlink, rename, rmdir, symlink, unlink } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { Readable } from 'node:stream';
import { awaitProgram } from '../../runtime/programs/await-program.js';
import { startProgram } from '../../runtime/programs/start-program.js';
import type { RootWork } from '../root-work/root-tasks.js';
import { VolumeError, type VolumeImage } from './pod-volumes.js';

/** The stubs that the container engine adds to every container as mount points. */
const STUB_FILES = ['.dockerenv', 'dev/console', 'etc/hostname', 'etc/hosts', 'etc/resolv.conf', 'etc/mtab'];
const STUB_DIRECTORIES = ['dev/pts', 'dev/shm', 'dev', 'etc', 'proc', 'sys'];

export class ImageDirectories {
  /** Keyed by directory. */
  readonly #unpacking = new Map<string, Promise<void>>();
  /** Reference counts of the directories that are about to be linked. */
  readonly #wanted = new Map<string, number>();

  constructor(
    private readonly root: string,
    /** The parent of all pod directories. */
    private readonly pods: string,
    private readonly asRoot: RootWork,
  ) {}

  /** Links a volume to its image. An existing link is kept, even if a newer image has been pulled. */
  async linkVolume(link: string, image: () => Promise<VolumeImage>): Promise<void> {
    if ((await readlink(link).catch(() => undefined)) !== undefined) return;
    const found = await image();
    const directory = join(this.root, found.id.replace(/^.*:/, ''));
    this.#wanted.set(directory, (this.#wanted.get(directory) ?? 0) + 1);
    try {
      await this.#ensureUnpacked(directory, found);
      await mkdir(dirname(link), { recursive: true, mode: 0o755 });
      await symlink(directory, link);
    } finally {
      this.#wanted.set(directory, this.#wanted.get(directory)! - 1);
    }
  }

  /** Removes a pod, whose volumes are in `volumes`, and then those of its images that no other pod uses. */
  async releasePod(volumes: string, removePod: () => Promise<void>): Promise<void> {
    const left = await this.#linkedFrom(volumes);
    await removePod();
    if (left.length === 0) return;
    const pods = await readdir(this.pods);
    const used = new Set(
      (await Promise.all(pods.map((pod) => this.#linkedFrom(join(this.pods, pod, 'volumes'))))).flat(),
    );
    for (const directory of left)
      if (!used.has(directory) && !this.#wanted.get(directory)) await this.#remove(directory);
  }

  async #linkedFrom(volumes: string): Promise<string[]> {
    const names = await readdir(volumes).catch(() => []);
    const targets = await Promise.all(names.map((name) => readlink(join(volumes, name)).catch(() => '')));
    return targets.filter((target) => dirname(target) === this.root);
  }

  /** Renames first, so that a partly deleted directory is never mistaken for an image. */
  async #remove(directory: string): Promise<void> {
    const gone = join(this.root, `.gone-${basename(directory)}`);
    await rename(directory, gone).catch(() => {}); // An earlier attempt may already have renamed it.
    await this.asRoot({ kind: 'remove', path: gone });
  }

  #ensureUnpacked(directory: string, image: VolumeImage): Promise<void> {
    const running = this.#unpacking.get(directory);
    if (running) return running;
    const work = this.#unpack(directory, image).finally(() => this.#unpacking.delete(directory));
    this.#unpacking.set(directory, work);
    return work;
  }

  async #unpack(directory: string, image: VolumeImage): Promise<void> {
    if (existsSync(directory)) return;
    const fresh = join(this.root, `.new-${basename(directory)}`);
    await this.asRoot({ kind: 'remove', path: fresh });
    await mkdir(fresh, { recursive: true, mode: 0o755 });
    await image.unpack((archive) => extract(archive, fresh));
    await dropStubs(fresh);
    await rename(fresh, directory); // The rename marks the image as complete.
  }
}

/** Preserves the image's file owners if this process has the permission. */
async function extract(archive: Readable, directory: string): Promise<void> {
  const tar = startProgram('tar', ['-xpf', '-', '--numeric-owner', '-C', directory], {
    stdio: ['pipe', 'ignore', 'pipe'],
  });
  tar.stdin.on('error', () => archive.resume()); // tar stops reading after the last entry.
  const { code, stderr, error } = await awaitProgram(tar, {}, archive);
  if (error && tar.pid === undefined) throw error;
  const reason = `${stderr}${error?.message ?? ''}`.slice(-1_000);
  if (code !== 0) throw new VolumeError(`failed to unpack the image: ${reason.trim()}`);
}

/**
 * Removes the engine's stubs. Non-empty files and directories belong to the image and are kept. Symlinks are not
 * followed, because they could point outside the image.
 */
async function dropStubs(directory: string): Promise<void> {
  const kindOf = (name: string) => lstat(join(directory, name)).catch(() => undefined);
  for (const name of STUB_FILES) {
    const parent = await kindOf(dirname(name));
    const found = parent?.isDirectory() ? await kindOf(name) : undefined;
    if (!found) continue;
    const path = join(directory, name);
    const isStub = found.isSymbolicLink() ? (await readlink(path)) === '/proc/mounts' : found.size === 0;
    if (isStub && !found.isDirectory()) await unlink(path);
  }
  for (const name of STUB_DIRECTORIES)
    if ((await kindOf(dirname(name)))?.isDirectory()) await rmdir(join(directory, name)).catch(() => {});
}
