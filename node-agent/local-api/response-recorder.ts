/** Puts complete responses into the cache, and joins the pages of a list. */
import type { IncomingHttpHeaders } from 'node:http2';
import { gunzipSync } from 'node:zlib';
import type { ApiRead } from './api-read.js';
import { CachedList, parseDocument } from './cached-list.js';
import { type CacheKey, RESPONSE_BYTES_MAX, type ResponseCache } from './response-cache.js';

/** Lists of one pod that wait for their next page. Clients may never request it. */
const UNFINISHED_MAX = 2;

export const isJson = (headers: IncomingHttpHeaders): boolean =>
  /^application\/(?:[\w.-]+\+)?json\b/.test(headers['content-type'] ?? '');

export class ResponseRecorder {
  /** By cache key and continue token. */
  readonly #unfinished = new Map<string, CachedList>();

  constructor(private readonly cache: ResponseCache) {}

  /** Passes a body on, and records it once it is complete. */
  async *record(key: CacheKey, read: ApiRead, headers: IncomingHttpHeaders, body: AsyncIterable<Buffer>) {
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of body) {
      bytes += chunk.length;
      if (bytes > RESPONSE_BYTES_MAX) chunks.length = 0;
      else chunks.push(chunk);
      yield chunk;
    }
    const decoded = bytes > RESPONSE_BYTES_MAX ? undefined : decode(Buffer.concat(chunks), headers);
    // An earlier response is known to be outdated.
    if (decoded) this.#store(key, read, headers, decoded);
    else this.cache.remove(key);
  }

  #store(key: CacheKey, { isCollection, continueToken }: ApiRead, headers: IncomingHttpHeaders, body: Buffer): void {
    const contentType = headers['content-type'] ?? '';
    const document = isJson(headers) ? parseDocument(body) : undefined;
    // Only JSON shows whether a list is complete.
    if (!document && (isCollection || !contentType.startsWith('application/yaml'))) return;
    const { resourceVersion: version = '', continue: next = '' } = document?.metadata ?? {};
    if (!isCollection || !Array.isArray(document?.items)) {
      if (continueToken === '' && next === '') this.cache.put(key, { contentType, version, body });
      return;
    }
    const pageId = (token: string) => JSON.stringify([key, token]);
    const list = continueToken === '' ? new CachedList() : this.#unfinished.get(pageId(continueToken));
    this.#unfinished.delete(pageId(continueToken));
    if (!list) return;
    list.addPage(document);
    if (list.bytes > RESPONSE_BYTES_MAX) return this.cache.remove(key);
    if (next === '') return this.cache.put(key, { contentType, version, body: list });
    this.#unfinished.set(pageId(next), list);
    if (this.#unfinished.size > UNFINISHED_MAX) this.#unfinished.delete(this.#unfinished.keys().next().value!);
  }
}

/** Returns undefined if the body is too large or cannot be decoded. */
function decode(body: Buffer, { 'content-encoding': encoding }: IncomingHttpHeaders): Buffer | undefined {
  if (encoding === undefined) return body;
  try {
    return gunzipSync(body, { maxOutputLength: RESPONSE_BYTES_MAX });
  } catch {
    return undefined;
  }
}
