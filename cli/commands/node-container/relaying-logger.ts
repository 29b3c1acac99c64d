/** Sends the log of the process in the node's container to `troupe up`. */
import type { Link } from '../../../bus/link/link.js';
import type { Logger } from '../../../runtime/process/logger.js';

export function relayingLogger(link: Link): Logger {
  const write = (level: keyof Logger) => (fields: Record<string, unknown>, message: string) => {
    if (level === 'debug' && process.env['TROUPE_LOG_LEVEL'] !== 'debug') return;
    try {
      link.notify('log', [level, JSON.parse(JSON.stringify(fields)), message]);
    } catch {
      link.notify('log', [level, {}, message]); // Fields that are not JSON must not fail the caller.
    }
  };
  return { debug: write('debug'), info: write('info'), warn: write('warn'), error: write('error') };
}
