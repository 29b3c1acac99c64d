/** Reloads a configuration file when it changes. An invalid file leaves the previous configuration in effect. */
import { readFileSync } from 'node:fs';
import type { ProcessContext } from './process-ports.js';

/** The file is polled: a mounted ConfigMap changes by a symlink swap, which not every file system reports. */
const POLL_INTERVAL_MS = 5_000;

/**
 * Calls `apply` with the file's content, now and after each change. `apply` throws if the content is invalid. The first
 * such error goes to the caller; later ones are logged.
 */
export async function watchConfigFile(
  file: string,
  { clock, logger, cleanups }: Pick<ProcessContext, 'clock' | 'logger' | 'cleanups'>,
  apply: (bytes: Buffer, isFirst: boolean) => Promise<void> | void,
): Promise<void> {
  let current = readFileSync(file);
  await apply(current, true);
  let isStopped = false;
  let failed = '';
  const poll = async () => {
    try {
      const bytes = readFileSync(file);
      if (!bytes.equals(current)) {
        await apply(bytes, false);
        current = bytes;
        logger.info({ file }, 'reloaded configuration file');
      }
      failed = '';
    } catch (error) {
      const { message } = error as Error;
      if (message !== failed)
        logger.error(
          { file, error: message },
          'failed to reload configuration file, keeping the previous configuration',
        );
      failed = message;
    }
    if (!isStopped) timer = clock.after(POLL_INTERVAL_MS, () => void poll());
  };
  let timer = clock.after(POLL_INTERVAL_MS, () => void poll());
  cleanups.push(() => {
    isStopped = true;
    timer.cancel();
  });
}
