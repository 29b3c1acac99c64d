/** An extension's log: one line of `key=value` pairs for each entry. */
import { inspect } from 'node:util';
import type { Logger } from '../../runtime/process/logger.js';
import { printableText } from '../../schemas/text/printable.js';

/** The innermost frame in the extension's own files. */
const placeOf = ({ stack }: Error) =>
  /([^/\s]+)\?extension=\d+(:\d+)/
    .exec(stack ?? '')
    ?.slice(1)
    .join('');

const quoted = (text: string) => (/^[\w./:-]+$/.test(text) ? text : printableText(JSON.stringify(text)));

function pairsOf(name: string, value: unknown): string[] {
  if (value === undefined) return [];
  if (value instanceof Error) {
    // `fetch` reports only "fetch failed" itself.
    const cause = value.cause instanceof Error ? `: ${value.cause.message}` : '';
    return [...pairsOf(name, value.message + cause), ...pairsOf('at', placeOf(value))];
  }
  const text = typeof value === 'string' ? value : inspect(value, { breakLength: Number.POSITIVE_INFINITY });
  return [`${quoted(name)}=${quoted(text)}`];
}

const writeAt = (level: string) => (fields: Record<string, unknown>, msg: string) => {
  const entries = [...Object.entries({ time: new Date().toISOString(), level, msg }), ...Object.entries(fields)];
  process.stderr.write(`${entries.flatMap(([name, value]) => pairsOf(name, value)).join(' ')}\n`);
};

export const lineLogger: Logger = {
  debug: process.env['TROUPE_LOG_LEVEL'] === 'debug' ? writeAt('debug') : () => {},
  info: writeAt('info'),
  warn: writeAt('warn'),
  error: writeAt('error'),
};
