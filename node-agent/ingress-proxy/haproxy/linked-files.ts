/** Files whose content is in shared memory, with symbolic links to them in a directory on a disk. */
import { hash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import type { SharedMemory } from '../../volumes/shared-memory.js';

const DIRECTORY = 'edge';

const IN_SHARED_MEMORY = new RegExp(`^/dev/shm/troupe-[^/]+/${DIRECTORY}/[^/]+$`);

/** Leaves out links that `LinkedFiles` cannot have written, because the targets are deleted with the directory. */
export const linkTargetsIn = (directory: string): string[] =>
  readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isSymbolicLink())
    .map(({ name }) => readlinkSync(path.join(directory, name)))
    .filter((target) => IN_SHARED_MEMORY.test(target));

export class LinkedFiles {
  constructor(private readonly sharedMemory: SharedMemory) {}

  /** Throws, and writes nothing, if the machine has no shared memory. */
  write(link: string, text: string): void {
    const root = this.sharedMemory.open();
    if (root === undefined)
      throw new Error("failed to keep the ingress proxy's keys in memory: mount a writable tmpfs at /dev/shm");
    mkdirSync(path.join(root, DIRECTORY), { recursive: true, mode: 0o700 });
    // Named after its content, so that staging a file never changes an active one.
    const target = path.join(root, DIRECTORY, hash('sha256', text));
    writeFileSync(`${target}.new`, text, { mode: 0o600 });
    renameSync(`${target}.new`, target);
    symlinkSync(target, link);
  }

  /** Deletes the files to which none of the directories has a link. */
  removeUnlinked(directories: readonly string[]): void {
    const root = this.sharedMemory.find();
    const directory = root && path.join(root, DIRECTORY);
    if (directory === undefined || !existsSync(directory)) return;
    const linked = new Set(directories.flatMap(linkTargetsIn));
    for (const file of readdirSync(directory).map((name) => path.join(directory, name)))
      if (!linked.has(file)) rmSync(file, { force: true });
  }
}
