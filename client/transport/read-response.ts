/** Reads the errors and the warnings of an API server's response. */
import type { IncomingMessage } from 'node:http';
import { type Status, StatusError } from '../../schemas/errors.js';

/** A Status may quote a whole object. */
const ERROR_LENGTH_MAX = 16 * 2 ** 20;

/** The body may be a Status or plain text. */
export async function readStatusError(response: IncomingMessage): Promise<StatusError> {
  const code = response.statusCode!;
  let text = '';
  for await (const chunk of response.setEncoding('utf8')) if ((text += chunk).length > ERROR_LENGTH_MAX) break;
  try {
    const status = JSON.parse(text) as Status;
    if (typeof status.message === 'string') return StatusError.fromStatus({ ...status, code });
  } catch {
    // Plain text.
  }
  return new StatusError(code, '', text.trim().slice(0, 500) || `status ${code}`);
}

/** A header has the form `299 AGENT "TEXT"`, and a proxy may join several with commas. */
export function warningsOf({ headersDistinct }: IncomingMessage): string[] {
  return (headersDistinct['warning'] ?? [])
    .flatMap((header) => [...header.matchAll(/(?:, ?)?(\d{3}) [^ ]+ "((?:[^"\\]|\\.)*)"/gy)])
    .filter(([, code]) => code === '299')
    .map(([, , text]) => Buffer.from(text!.replace(/\\(.)/g, '$1'), 'latin1').toString());
}
