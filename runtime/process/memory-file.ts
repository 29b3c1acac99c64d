/** Passes a secret to a program that reads it only from a file, without writing it to a disk. */
import { closeSync, fchmodSync, mkdtempSync, openSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { listMemoryFileSystems } from './memory-file-systems.js';

/**
 * On Linux, the file has no name and vanishes with this process. Other systems have no tmpfs, and get a private
 * temporary file instead.
 */
export class MemoryFile {
  readonly descriptor: number;
  /** Processes of the same user can open it, even if they close the descriptors that they inherit, as ssh does. */
  readonly path: string;
  readonly #directory: string = createDirectory();
  #isClosed = false;

  /** `mode` matters only to a child of another user that inherits the descriptor. */
  constructor(content: string, mode = 0o600) {
    const named = join(this.#directory, 'file');
    const isLinux = process.platform === 'linux';
    this.descriptor = openSync(named, 'wx+', mode);
    this.path = isLinux ? `${realpathSync('/proc/self')}/fd/${this.descriptor}` : named;
    try {
      if (isLinux) this.#unlink();
      fchmodSync(this.descriptor, mode);
      writeFileSync(this.descriptor, content);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Idempotent. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    closeSync(this.descriptor);
    this.#unlink();
  }

  #unlink(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

function createDirectory(): string {
  const [parent] = process.platform === 'linux' ? listMemoryFileSystems() : [tmpdir()];
  if (parent === undefined)
    throw new Error('failed to keep a secret in memory, because no tmpfs is writable: mount one at /dev/shm');
  return mkdtempSync(join(parent, 'troupe-'));
}
