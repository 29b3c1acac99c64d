import type { Readable } from 'node:stream';

/** The server's time of a response, to the second. This machine's clock, which may differ, is the fallback. */
export function responseTimeMs(response: Readable & { readonly headers?: { readonly date?: string } }): number {
  return Date.parse(response.headers?.date ?? '') || Date.now();
}
