/**
 * Parses HTTP/1 messages leniently, so that whatever a proxy lets through is seen. Strings hold one byte per character.
 */

export type Header = readonly [name: string, value: string];

export interface Message {
  /** The words of the first line. */
  readonly start: readonly string[];
  /** Names are in lower case. */
  readonly headers: readonly Header[];
  /** Absent while the body is incomplete. */
  readonly body?: string | undefined;
}

export const headerValues = (headers: readonly Header[], name: string): string[] =>
  headers.filter(([one]) => one.toLowerCase() === name).map(([, value]) => value);

/** Returns undefined while the head is incomplete. */
export function parseMessage(text: string): Message | undefined {
  const end = text.indexOf('\r\n\r\n');
  if (end < 0) return undefined;
  const [first = '', ...lines] = text.slice(0, end).split('\r\n');
  const headers = lines.map((line): Header => {
    const colon = line.indexOf(':');
    return [line.slice(0, colon).toLowerCase(), line.slice(colon + 1).replaceAll(/^[ \t]+|[ \t]+$/g, '')];
  });
  const rest = text.slice(end + 4);
  const length = Number(headerValues(headers, 'content-length')[0] ?? 0);
  const sized = rest.length < length ? undefined : rest.slice(0, length);
  const isChunked = headerValues(headers, 'transfer-encoding').length > 0;
  return { start: first.split(' '), headers, body: isChunked ? joinChunks(rest) : sized };
}

function joinChunks(text: string): string | undefined {
  let body = '';
  for (let at = 0; ;) {
    const lineEnd = text.indexOf('\r\n', at);
    if (lineEnd < 0) return undefined;
    const size = Number.parseInt(text.slice(at, lineEnd), 16);
    if (!(size > 0)) return text.includes('\r\n\r\n', lineEnd) ? body : undefined;
    body += text.slice(lineEnd + 2, lineEnd + 2 + size);
    at = lineEnd + size + 4;
  }
}
