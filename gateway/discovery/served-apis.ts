/** All served APIs, local and aggregated, with the discovery data of the aggregated ones. */
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { RemoteApi } from '../../runtime/aggregation/remote-api.js';
import type { Aggregator } from '../aggregation/aggregator.js';
import type { ServedVersion } from '../aggregation/served-versions.js';
import type { Discovered } from './aggregated.js';
import type { DocumentPart } from './document-part.js';

export class ServedApis {
  /** The last discovery results of the aggregated APIs, serialized to detect changes. */
  #last = '';

  constructor(
    private readonly catalog: KindCatalog,
    private readonly aggregator: Aggregator | undefined,
    /** Called when the aggregated APIs or their discovery results change. */
    private readonly changed: () => void,
  ) {
    aggregator?.onChange(changed);
  }

  get versions(): readonly ServedVersion[] {
    return this.aggregator?.versions() ?? this.catalog.groupVersions;
  }

  async discovered(): Promise<Discovered> {
    const { versions } = this;
    const response = await this.#request(
      async (api, { discovery }) => [api.apiVersion, await discovery.version(api)] as const,
    );
    const text = JSON.stringify(response);
    if (text !== this.#last) this.changed();
    this.#last = text;
    return { versions, remote: new Map(response) };
  }

  /** Returns the aggregated APIs' contributions to the OpenAPI v2 document. */
  async openApiParts(): Promise<readonly DocumentPart[]> {
    const parts = await this.#request((api, { discovery }) => discovery.openApiPart(api));
    return parts.filter((part) => part !== undefined);
  }

  /** Maps the OpenAPI v3 document paths of aggregated APIs to their URLs. */
  async openApiUrls(): Promise<Readonly<Record<string, string>>> {
    const urls = await this.#request(
      async (api, { discovery }) => [api.apiVersion, await discovery.openApiUrl(api)] as const,
    );
    return Object.fromEntries(urls.flatMap(([apiVersion, url]) => (url ? [[`apis/${apiVersion}`, url]] : [])));
  }

  async #request<T>(question: (api: RemoteApi, aggregator: Aggregator) => Promise<T>): Promise<readonly T[]> {
    const { aggregator, versions } = this;
    if (!aggregator) return [];
    return Promise.all(versions.flatMap(({ remote }) => (remote ? [question(remote, aggregator)] : [])));
  }
}
