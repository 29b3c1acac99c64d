/** Waits for the manifests directory to have an entry. Until then, no other code of this directory is loaded. */
import { existsSync, readdirSync } from 'node:fs';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Progress } from '../../server/process/progress.js';

export interface ManifestsOptions {
  readonly directory: string;
  /** An administrator's kubeconfig, which is read again for each pass. */
  readonly kubeconfig: string;
  /** The name under which this machine owns files. */
  readonly node: string;
  /** Whether a machine is still a control-plane node. If it is not, another one may take over its files. */
  readonly isMember: (node: string) => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly progress: Pick<Progress, 'print'>;
}

/** Polled, because file events miss swapped symbolic links and network file systems. A poll is one system call. */
const POLL_MS = 2_000;

/** Applies the directory's files now and whenever they change. Returns the function that stops this. */
export function watchManifests(options: ManifestsOptions): () => void {
  const { directory, clock, logger } = options;
  const stop = new AbortController();
  const poll = (): void => {
    if (stop.signal.aborted) return;
    if (!hasEntries(directory)) return void clock.after(POLL_MS, poll);
    import('./follow-directory.js')
      .then(({ followDirectory }) => followDirectory(options, stop.signal))
      .catch((error: Error) => logger.error({ error: error.message }, 'stopped applying the manifests directory'));
  };
  clock.after(0, poll);
  return () => stop.abort();
}

function hasEntries(directory: string): boolean {
  try {
    return existsSync(directory) && readdirSync(directory).length > 0;
  } catch {
    return true; // The first scan reports the cause.
  }
}
