/** The process log: JSON lines in a file in the data directory. pino is loaded when the first line is written. */
import { appendFileSync } from 'node:fs';
import type { Logger } from '../../runtime/process/logger.js';
import type { Logger as Pino } from 'pino';
import { rotateLog } from './log-rotation.js';
import { printableText } from '../../schemas/text/printable.js';

/**
 * Lines are queued until pino is loaded. Lines that cannot be written are dropped, because a full disk must not crash
 * the process. `TROUPE_LOG_LEVEL=debug` enables debug output.
 */
export function fileLogger(file: string): Logger {
  let opening: Promise<Pino> | undefined;
  const open = async (): Promise<Pino> => {
    const { default: pino } = await import('pino'); // A bundled CommonJS package has only a default export.
    return pino.pino(
      { level: process.env['TROUPE_LOG_LEVEL'] ?? 'info', base: { pid: process.pid } },
      // pino's own destination buffers what it cannot write, and stops permanently once that buffer is full.
      {
        write(line) {
          rotateLog(file);
          appendFileSync(file, printableText(line));
        },
      },
    );
  };
  const write = (level: 'debug' | 'info' | 'warn' | 'error') => (fields: Record<string, unknown>, message: string) => {
    if (level === 'debug' && process.env['TROUPE_LOG_LEVEL'] !== 'debug') return;
    opening ??= open();
    opening.then((log) => log[level](fields, message)).catch(() => {});
  };
  return { debug: write('debug'), info: write('info'), warn: write('warn'), error: write('error') };
}
