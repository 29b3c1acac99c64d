/** Reloads a configuration file when it changes. An invalid file leaves the previous configuration in effect. */
import { readFileSync } from 'node:fs';
import type { Life } from './process-ports.js';

/** The file is polled: a mounted ConfigMap changes by a symlink swap, which not every file system reports. */
const LOOK_EVERY_MS = 5_000;

/**
 * Calls `apply` with the file's content, now and after each change. `apply` throws if the content is invalid. The first
 * such error goes to the caller; later ones are logged.
 */
export async function followFile(
  file: string,
  { clock, logger, ends }: Pick<Life, 'clock' | 'logger' | 'ends'>,
  apply: (bytes: Buffer, isFirst: boolean) => Promise<void> | void,
): Promise<void> {
  let current = readFileSync(file);
  await apply(current, true);
  let isOver = false;
  let failed = '';
  const look = async () => {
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
    if (!isOver) timer = clock.after(LOOK_EVERY_MS, () => void look());
  };
  let timer = clock.after(LOOK_EVERY_MS, () => void look());
  ends.push(() => {
    isOver = true;
    timer.cancel();
  });
}
