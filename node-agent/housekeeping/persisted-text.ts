/** A small text that persists across agent restarts. */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { writeFileAtomic } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';

export interface PersistedText {
  exists(): boolean;
  /** Rejects if nothing is stored. */
  read(): Promise<string>;
  /** Replaces the whole text. Callers must not overlap writes. */
  write(text: string): Promise<void>;
}

export class FileText implements PersistedText {
  constructor(private readonly file: string) {}

  exists(): boolean {
    return existsSync(this.file);
  }

  read(): Promise<string> {
    return readFile(this.file, 'utf8');
  }

  async write(text: string): Promise<void> {
    ensureDirectory(dirname(this.file), 0o700);
    await writeFileAtomic(this.file, text, 0o600);
  }
}
