/** A cluster's private directory in the machine's shared memory, for an agent that cannot mount a tmpfs. */
import { lstatSync, mkdirSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { isInMemory } from '../../runtime/process/memory-file-systems.js';
import { tryReadDirectory } from '../../runtime/process/try-read.js';

const PARENT = '/dev/shm';

function isPrivate(directory: string): boolean {
  const found = lstatSync(directory, { throwIfNoEntry: false });
  return found !== undefined && found.isDirectory() && found.uid === process.geteuid?.() && (found.mode & 0o077) === 0;
}

export class SharedMemory {
  readonly #path: string;

  constructor(clusterId: string) {
    this.#path = join(PARENT, `troupe-${clusterId}`);
  }

  /** Returns the directory if it exists. Anyone can create it there, so one that is not private does not count. */
  find(): string | undefined {
    if (isPrivate(this.#path)) return this.#path;
    const entries = tryReadDirectory(PARENT).map((name) => join(PARENT, name));
    return entries.toSorted().find((entry) => entry.startsWith(`${this.#path}.`) && isPrivate(entry));
  }

  /** Creates the directory if it is missing. Returns undefined if the machine has no usable shared memory. */
  open(): string | undefined {
    return isInMemory(PARENT) ? (this.find() ?? this.#create()) : undefined;
  }

  /** If another user has taken the usual name, the directory gets one that nobody can predict. */
  #create(): string | undefined {
    try {
      mkdirSync(this.#path, { mode: 0o700 });
      return this.#path;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') return undefined;
      return this.find() ?? mkdtempSync(`${this.#path}.`);
    }
  }
}
