/** Converts the headers of a pod's request, in HTTP/1.1 or HTTP/2, to those of the request to the gateway. Pure. */
import type { Http2ServerRequest, OutgoingHttpHeaders } from 'node:http2';

type Request = Pick<Http2ServerRequest, 'method' | 'url' | 'headers' | 'rawHeaders'>;

const NOT_FORWARDED =
  /^(?::.*|connection|keep-alive|proxy-connection|transfer-encoding|upgrade|te|host|http2-settings|expect)$/;

/** Uses the raw headers, because Node joins repeated ones such as `Impersonate-Group`. */
export function forwardedHeaders({ method, url, headers, rawHeaders }: Request): OutgoingHttpHeaders {
  const values = new Map<string, string[]>();
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const name = rawHeaders[i]!.toLowerCase();
    if (!NOT_FORWARDED.test(name)) values.set(name, [...(values.get(name) ?? []), rawHeaders[i + 1]!]);
  }
  const authority = headers[':authority'] ?? headers.host;
  return {
    ...Object.fromEntries(values),
    ':method': method,
    ':path': url,
    ...(authority && { ':authority': authority }),
  };
}

/** The head of an upgrade request, as the pod sent it. */
export function requestHead({ method, url, rawHeaders }: Request): Buffer {
  const lines = rawHeaders.map((text, i) => (i % 2 === 0 ? `${text}: ` : `${text}\r\n`));
  return Buffer.from(`${method} ${url} HTTP/1.1\r\n${lines.join('')}\r\n`, 'latin1');
}

/** Changes where a watch starts. */
export const withVersion = (target: string, version: string): string =>
  target.replace('?', `?resourceVersion=${version}&`).replaceAll(/&resourceVersion=[^&]*/g, '');
