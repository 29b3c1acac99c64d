/** Persists what the agent knows of its site, so that the settings apply after a restart without the control plane. */
import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { writeFileAtomic } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import type { SiteSettings } from '../../schemas/sites/site.js';

/** One persisted value. */
export interface Saved<T> {
  /** Returns undefined if nothing was saved. Throws if the value is damaged. */
  load(): Promise<T | undefined>;
  /** Resolves once the value is on disk. Saves take effect in the order of the calls. */
  save(value: T | undefined): Promise<void>;
}

export interface SiteStore {
  readonly settings: Saved<SiteSettings>;
  /** `leftMs` decreases while the lease is stored, and is at most 0 after a reboot. */
  readonly lease: Saved<{ readonly seconds: number; readonly leftMs: number }>;
}

export class SavedInFile<T> implements Saved<T> {
  #writing: Promise<unknown> = Promise.resolve();

  constructor(private readonly path: string) {}

  async load(): Promise<T | undefined> {
    try {
      return (JSON.parse(await readFile(this.path, 'utf8')) as T | null) ?? undefined;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      throw new Error(`failed to read ${this.path}: ${(error as Error).message}`, { cause: error });
    }
  }

  save(value: T | undefined): Promise<void> {
    const written = this.#writing.then(() => {
      ensureDirectory(dirname(this.path), 0o700);
      return writeFileAtomic(this.path, JSON.stringify(value ?? null), 0o600);
    });
    this.#writing = written.catch(() => undefined);
    return written;
  }
}
