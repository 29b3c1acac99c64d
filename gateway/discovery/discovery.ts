/** Serves the non-resource paths: discovery, OpenAPI, version, health and metrics. */
import { isImpersonating } from '../access/impersonation/impersonation-headers.js';
import type { ApiRequest, ApiResponse } from '../api-request.js';
import { MethodNotAllowedError } from '../http-errors.js';
import { mediaRanges } from '../negotiation.js';
import type { Query } from '../query.js';
import { bytesResponse, jsonResponse } from '../respond.js';
import type { Aggregator } from '../aggregation/aggregator.js';
import { aggregatedBody, type AggregatedVersion } from './aggregated.js';
import { CustomDocuments } from './custom-documents.js';
import { ServedApis } from './served-apis.js';
import { cachedResponse, Etagged } from './etagged.js';
import { apiGroup, apiGroupList, apiResourceList, apiVersions } from './groups.js';
import type { HealthChecks, HealthEndpoint } from './health.js';
import { CONFIGURATION_PATH, configurationAnswer, KEYS_PATH, keysAnswer, type TokenSigner } from './issuer.js';
import type { OfferedTypes } from '../offered/offered-types.js';
import { openApiV2, openApiV3, openApiV3Index } from './openapi.js';
import type { MetricsRegistry } from '../../runtime/metrics/metrics-registry.js';
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { VersionInfo } from './version.js';

const AGGREGATED = /^application\/json;g=apidiscovery\.k8s\.io;v=(v2|v2beta1);as=APIGroupDiscoveryList$/;

/** The version of aggregated discovery that the client prefers to plain lists, if any. */
function aggregatedVersion(request: ApiRequest): AggregatedVersion | undefined {
  const { accept } = request.headers;
  if (typeof accept !== 'string' || !accept.includes('apidiscovery.k8s.io')) return undefined;
  for (const { type, parameters } of mediaRanges(accept)) {
    const text = `${type};g=${parameters['g']};v=${parameters['v']};as=${parameters['as']}`;
    const version = AGGREGATED.exec(text)?.[1];
    if (version) return version as AggregatedVersion;
    if (type === 'application/json' && parameters['as'] === undefined) return undefined;
  }
  return undefined;
}

const metricsResponse = (text: string): ApiResponse =>
  bytesResponse(200, Buffer.from(text), 'text/plain; version=0.0.4; charset=utf-8');

export const MONITORING_PATH = /^\/(metrics|monitoring)\//;

/** Loads the handler of the paths below `/metrics` and `/monitoring`. */
export type LoadMetricsRoutes = () => Promise<{
  answer(request: ApiRequest, address: string): Promise<ApiResponse | undefined>;
}>;

type Page = (request: ApiRequest) => ApiResponse | Promise<ApiResponse>;

/**
 * The paths that Kubernetes' `system:public-info-viewer` role opens to anonymous users. Individual health checks are
 * not included.
 */
const PUBLIC = new Set(['/healthz', '/livez', '/readyz', '/version', '/version/']);

/** Whether a request is answered without looking at its user. An impersonation is always authorized and classified. */
export const isPublic = (request: ApiRequest, path: string): boolean =>
  request.method === 'GET' && PUBLIC.has(path) && !isImpersonating(request);

export class Discovery {
  /** Cached bodies by path and format. Cleared when the served kinds change. */
  readonly #bodies = new Map<string, Etagged>();
  /** What `#bodies` describes. Switching a bundle changes it without a notification. */
  #described: unknown;
  readonly #documents: CustomDocuments;
  readonly #apis: ServedApis;
  readonly #fixed: ReadonlyMap<string, Page>;

  constructor(
    private readonly catalog: KindCatalog,
    private readonly version: VersionInfo,
    private readonly health: HealthChecks,
    private readonly metrics: MetricsRegistry,
    /** `host:port`, as clients reach the server. */
    private readonly address: () => string,
    signer: TokenSigner | undefined,
    private readonly others: {
      readonly aggregator?: Aggregator | undefined;
      readonly offered?: OfferedTypes | undefined;
      readonly metricsRoutes?: LoadMetricsRoutes | undefined;
    } = {},
  ) {
    this.#fixed = this.#fixedPaths(signer);
    this.#documents = new CustomDocuments(catalog);
    const isNew = () => this.#bodies.clear();
    catalog.onChange(isNew);
    this.#apis = new ServedApis(catalog, others.aggregator, isNew);
  }

  /** Returns undefined for an unknown path. */
  async path(request: ApiRequest, path: string, query: Query): Promise<ApiResponse | undefined> {
    const [, endpoint, check] = /^\/(healthz|livez|readyz)(?:\/(.*?))?\/?$/.exec(path) ?? [];
    if (endpoint)
      return this.#read(request) && this.health.answer(endpoint as HealthEndpoint, check || undefined, query);
    if (this.#bodies.size > 0 && this.#described !== this.catalog.groupVersions) this.#bodies.clear();
    const clean = path.length > 1 && path.endsWith('/') ? path.slice(0, -1) : path;
    const fixed = this.#fixed.get(clean);
    if (fixed) return this.#read(request) && fixed(request);
    if (MONITORING_PATH.test(path)) return (await this.others.metricsRoutes?.())?.answer(request, this.address());
    if (clean.startsWith('/openapi/v3/')) return this.#read(request) && this.#openApi(request, clean, query);
    return this.#group(request, clean);
  }

  /** `/` lists these paths, which is how tests discover new ones. */
  #fixedPaths(signer: TokenSigner | undefined): ReadonlyMap<string, Page> {
    const pages = new Map<string, Page>([
      ['/', () => jsonResponse(200, { paths: this.#paths() })],
      ['/metrics', async () => metricsResponse(await this.metrics.text())],
      ['/metrics/slis', async () => metricsResponse(await this.health.results.text())],
      ['/api', (request) => this.#root(request, '/api')],
      ['/apis', (request) => this.#root(request, '/apis')],
      [
        '/openapi/v2',
        async (request) =>
          openApiV2(
            request,
            this.#documents,
            await this.#apis.openApiParts(),
            await this.others.offered?.describeMissing(),
          ),
      ],
      ['/openapi/v3', async (request) => openApiV3Index(request, this.#documents, await this.#apis.openApiUrls())],
      ['/version', () => jsonResponse(200, this.version)],
    ]);
    if (!signer) return pages;
    pages.set(CONFIGURATION_PATH, (request) => configurationAnswer(signer, request, this.address()));
    return pages.set(KEYS_PATH, () => keysAnswer(signer));
  }

  async #openApi(request: ApiRequest, path: string, query: Query): Promise<ApiResponse> {
    const document = path.slice('/openapi/v3/'.length);
    const [, group = '', version = ''] = document.split('/');
    await this.others.offered?.ensureDefined({ group, version });
    return openApiV3(request, document, query, this.#documents);
  }

  #read(request: ApiRequest): true {
    if (request.method !== 'GET' && request.method !== 'HEAD') throw new MethodNotAllowedError();
    return true;
  }

  #body(key: string, make: () => unknown): Etagged {
    let body = this.#bodies.get(key);
    if (!body) {
      body = new Etagged(Buffer.from(`${JSON.stringify(make())}\n`));
      if (this.#bodies.size === 0) this.#described = this.catalog.groupVersions;
      this.#bodies.set(key, body);
    }
    return body;
  }

  async #root(request: ApiRequest, path: '/api' | '/apis'): Promise<ApiResponse> {
    const version = aggregatedVersion(request);
    if (version) {
      const discovered = await this.#apis.discovered();
      const make = () => aggregatedBody(this.catalog, discovered, path === '/api', version);
      const body = this.#body(`${path} ${version}`, make);
      const type = `application/json;g=apidiscovery.k8s.io;v=${version};as=APIGroupDiscoveryList`;
      return cachedResponse(request, body, type, { vary: 'Accept' });
    }
    const list = path === '/api' ? apiVersions(this.catalog, this.address()) : apiGroupList(this.#apis.versions);
    return jsonResponse(200, list, { vary: 'Accept' });
  }

  #group(request: ApiRequest, path: string): ApiResponse | undefined {
    const [, root, first = '', second, ...more] = path.split('/');
    if (more.length > 0 || (root !== 'api' && root !== 'apis')) return undefined;
    const [group, version] = root === 'api' ? ['', first] : [first, second];
    if (root === 'api' && second !== undefined) return undefined;
    const make = () =>
      version === undefined ? apiGroup(this.#apis.versions, group) : apiResourceList(this.catalog, group, version);
    if (!this.#bodies.has(path) && !make()) return undefined;
    this.#read(request);
    return cachedResponse(request, this.#body(path, make));
  }

  #paths(): string[] {
    const groups = this.#apis.versions.flatMap(({ group, version }) =>
      group ? [`/apis/${group}`, `/apis/${group}/${version}`] : [`/api/${version}`],
    );
    const fixed = [...this.#fixed.keys(), ...this.health.paths].filter((path) => path !== '/');
    return [...new Set([...fixed, ...groups])].sort();
  }
}
