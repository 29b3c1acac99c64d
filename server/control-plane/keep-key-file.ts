/** Writes a key file again if it is lost while its process runs, because that process may then have the only copy. */
import { statSync } from 'node:fs';
import path from 'node:path';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';

export interface KeyFile {
  readonly file: string;
  isIntact(): boolean;
  restore(): void;
}

export interface KeyFilePorts {
  readonly clock: Clock;
  readonly logger: Pick<Logger, 'warn' | 'error'>;
}

/** A check reads one small file. */
const CHECK_INTERVAL_MS = 1_000;

/** Returns the function that checks once more and stops. Neither throws. */
export function keepKeyFile(key: KeyFile, { clock, logger }: KeyFilePorts): () => void {
  const { file } = key;
  const directory = identifyDirectoryOf(file);
  let wasLost = false;
  let reported = '';
  // A directory that was deleted or replaced is no longer this cluster's.
  const isLost = (): boolean => !key.isIntact() && identifyDirectoryOf(file) === directory;

  function restore(): void {
    try {
      key.restore();
      logger.warn({ file }, 'restored a key file that was missing or changed');
    } catch (error) {
      const { message } = error as Error;
      if (message !== reported) logger.error({ file, error: message }, 'failed to restore a key file');
      reported = message;
    }
  }

  /** Acts on the second finding, so that it does not write into a directory that is being deleted. */
  function check(): void {
    const isLostNow = isLost();
    if (isLostNow && wasLost) restore();
    wasLost = isLostNow;
    timer = clock.after(CHECK_INTERVAL_MS, check);
  }

  let timer = clock.after(CHECK_INTERVAL_MS, check);
  return () => {
    timer.cancel();
    if (isLost()) restore();
  };
}

function identifyDirectoryOf(file: string): string | undefined {
  try {
    const { ino, birthtimeMs } = statSync(path.dirname(file));
    return `${ino} ${birthtimeMs}`;
  } catch {
    return undefined;
  }
}
