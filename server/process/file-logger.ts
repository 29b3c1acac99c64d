/** The process's log: JSON lines in a file of the data folder, by pino, which is loaded with the first line. */
import { appendFileSync } from 'node:fs';
import type { Logger } from '../../runtime/process/logger.js';
import type { Logger as Pino } from 'pino';
import { rotateLog } from './log-rotation.js';

/** Lines before pino is loaded wait for it; those that can't be written are lost, because a full disk must end nobody. `TROUPE_LOG_LEVEL=debug` shows more. */
export function fileLogger(file: string): Logger {
  let opening: Promise<Pino> | undefined;
  const open = async (): Promise<Pino> => {
    const { default: pino } = await import('pino'); // Bundled, a CommonJS package has no other export.
    return pino.pino(
      { level: process.env['TROUPE_LOG_LEVEL'] ?? 'info', base: { pid: process.pid } },
      // Pino's own destination keeps what it can't write, and gives up for good once it has kept too much.
      {
        write(line) {
          rotateLog(file);
          appendFileSync(file, line);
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
