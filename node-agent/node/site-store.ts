/** Persists what the agent knows of its site, so that the settings apply after a restart without the control plane. */
import { dirname } from 'node:path';
import { writeFileAtomic } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import type { SiteSettings } from '../../schemas/sites/site.js';
import { type ReportDamage, readCheckpoint, serializeCheckpoint } from '../offline/checkpoint-file.js';

/** One persisted value. */
export interface Saved<T> {
  /** Returns undefined if nothing was saved. Never rejects. */
  load(): Promise<T | 'damaged' | undefined>;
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

  constructor(
    private readonly path: string,
    private readonly reportDamage: ReportDamage,
  ) {}

  async load(): Promise<T | 'damaged' | undefined> {
    const read = await readCheckpoint<{ readonly value?: T }>(this.path, this.reportDamage);
    if (read === 'damaged') return read;
    return read === 'missing' ? undefined : read.checkpoint.value;
  }

  save(value: T | undefined): Promise<void> {
    const written = this.#writing.then(() => {
      ensureDirectory(dirname(this.path), 0o700);
      return writeFileAtomic(this.path, serializeCheckpoint({ value }).text, 0o600);
    });
    this.#writing = written.catch(() => undefined);
    return written;
  }
}
