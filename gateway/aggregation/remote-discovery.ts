/** Fetches the discovery and OpenAPI documents of extension API servers on demand, and caches them. */
import type { RemoteApi } from '../../runtime/aggregation/remote-api.js';
import type { RemoteServers } from '../../runtime/aggregation/remote-servers.js';
import { AGGREGATOR } from '../../runtime/aggregation/remote-user.js';
import type { Clock } from '../../runtime/process/clock.js';
import { parseJson } from '../../schemas/encoding/parse-json.js';
import { type DocumentPart, partOf, type WholeDocument } from '../discovery/document-part.js';
import { type DiscoveredResource, discoveredResources, type ListedVersion } from './discovered-resources.js';

/** Kubernetes also refreshes once a minute. */
const RETENTION_MS = 60_000;
/** Failures are cached only briefly, so that clients soon see a recovery. */
const FAILED_MS = 5_000;

export interface DiscoveredVersion {
  readonly resources: readonly DiscoveredResource[];
  /** If `Stale`, `resources` holds the last successful result, if there was one. */
  readonly freshness: 'Current' | 'Stale';
}

interface Answer<T> {
  readonly value: T | undefined;
  readonly isFresh: boolean;
}

interface DiscoveryRequest {
  readonly api: RemoteApi;
  readonly sinceMs: number;
  readonly answer: Promise<Answer<unknown>>;
}

/** `{"paths":{"apis/example.com/v1":{"serverRelativeURL":"/openapi/v3/…?hash=…"}}}` */
interface OpenApiIndex {
  readonly paths?: Readonly<Record<string, { readonly serverRelativeURL: string }>>;
}

export class RemoteDiscovery {
  readonly #requests = new Map<string, DiscoveryRequest>();

  constructor(
    private readonly servers: Pick<RemoteServers, 'request'>,
    private readonly clock: Clock,
  ) {}

  /** Drops the cached documents of all other APIs. */
  retainOnly(apis: readonly RemoteApi[]): void {
    const kept = new Set(apis.map(({ apiVersion }) => apiVersion));
    for (const [key, { api }] of this.#requests) if (!kept.has(api.apiVersion)) this.#requests.delete(key);
  }

  /** Never rejects. */
  async version(api: RemoteApi): Promise<DiscoveredVersion> {
    const { value, isFresh } = await this.#known<ListedVersion>(api, `/apis/${api.apiVersion}`);
    return { resources: value ? discoveredResources(value) : [], freshness: isFresh ? 'Current' : 'Stale' };
  }

  /**
   * Returns the URL, with content hash, of the API's OpenAPI v3 document, or undefined if it has none. Never rejects.
   */
  async openApiUrl(api: RemoteApi): Promise<string | undefined> {
    const { value } = await this.#known<OpenApiIndex>(api, '/openapi/v3');
    return value?.paths?.[`apis/${api.apiVersion}`]?.serverRelativeURL;
  }

  /** Returns the API's part of its server's OpenAPI v2 document, or undefined if there is none. Never rejects. */
  async openApiPart(api: RemoteApi): Promise<DocumentPart | undefined> {
    const read = (document: unknown) => partOf(document as WholeDocument, api.apiVersion);
    return (await this.#known(api, '/openapi/v2', read)).value;
  }

  /** `read` extracts the value to cache from the response. */
  #known<T>(api: RemoteApi, path: string, read = (answer: unknown) => answer as T): Promise<Answer<T>> {
    const key = `${api.apiVersion} ${path}`;
    const before = this.#requests.get(key);
    const now = this.clock.monotonic();
    if (before?.api === api && now < before.sinceMs + RETENTION_MS) return before.answer as Promise<Answer<T>>;
    const answer = this.#request(api, path, read, before?.answer as Promise<Answer<T>> | undefined);
    const pending = { api, sinceMs: now, answer };
    this.#requests.set(key, pending);
    void answer.then(({ isFresh }) => {
      if (!isFresh && this.#requests.get(key) === pending)
        this.#requests.set(key, { ...pending, sinceMs: now - RETENTION_MS + FAILED_MS });
    });
    return answer;
  }

  async #request<T>(
    api: RemoteApi,
    path: string,
    read: (answer: unknown) => T,
    before: Promise<Answer<T>> | undefined,
  ): Promise<Answer<T>> {
    try {
      if (!api.isAvailable) throw new Error('unavailable');
      const { status, body } = await this.servers.request(api, path, AGGREGATOR);
      if (status !== 200) throw new Error(`${status}`);
      return { value: read(parseJson(body).value), isFresh: true };
    } catch {
      return { value: (await before)?.value, isFresh: false };
    }
  }
}
