/**
 * The login links and sessions of `troupe up`, as files in its data directory. The directory's owner, who can read
 * the admin kubeconfig anyway, can thus create links from another process. Each start deletes them.
 */
import { existsSync, readdirSync, readFileSync, unlinkSync } from 'node:fs';
import path from 'node:path';
import { type ExpiryStore, LinkSessions } from '../server/link-sessions.js';
import { writeFileAtomicSync } from '../../../runtime/process/atomic-file.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { ensureDirectory } from '../../../runtime/process/make-directory.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { flushDirectorySync } from '../../../runtime/process/sync-directory.js';
import { dashboardLoginsDirectory } from '../../../server/process/machine-directories.js';

class FileExpiryStore implements ExpiryStore {
  constructor(private readonly directory: string) {}

  get(name: string): number | undefined {
    try {
      return Number(readFileSync(path.join(this.directory, name), 'utf8'));
    } catch {
      return undefined;
    }
  }

  set(name: string, expiresMs: number): void {
    ensureDirectory(this.directory, 0o700);
    writeFileAtomicSync(path.join(this.directory, name), `${expiresMs}\n`, 0o600);
  }

  delete(name: string): boolean {
    try {
      unlinkSync(path.join(this.directory, name));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
      throw error;
    }
    flushDirectorySync(this.directory);
    return true;
  }

  /** Leaves out files that another process is still writing. */
  keys(): readonly string[] {
    return existsSync(this.directory) ? readdirSync(this.directory).filter((name) => !name.endsWith('.new')) : [];
  }
}

export function openStoredLinks(dataDirectory: string): LinkSessions {
  const store = new FileExpiryStore(path.join(dataDirectory, dashboardLoginsDirectory));
  return new LinkSessions(store, new SystemClock(), new SystemRandom());
}
