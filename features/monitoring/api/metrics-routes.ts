/**
 * Serves `/metrics/*` and `/monitoring/*`, which are authorized as non-resource URLs. The caller names a target, but
 * never a port or a path on it, so permission to scrape is not permission to proxy.
 */
import type { Bus } from '../../../bus/bus.js';
import { callMonitoring } from '../../../runtime/metrics/monitoring-call.js';
import type { Destination } from '../../../runtime/services/destination.js';
import { podDestination } from '../../../runtime/services/endpoints.js';
import { BadRequestError, NotFoundError, ServiceUnavailableError } from '../../../schemas/errors.js';
import { keyOf, type KubeObject, type Pod } from '../../../schemas/meta/object.js';
import {
  MONITORING_KEY,
  type MonitoringServer,
  type MonitoringStatus,
  readMonitoringSettings,
} from '../../../schemas/monitoring/monitoring-settings.js';
import { type ApiRequest, type ApiResponse, headerOf } from '../../../gateway/api-request.js';
import { MethodNotAllowedError } from '../../../gateway/http-errors.js';
import type { RequestProxy } from '../../../gateway/proxy-port.js';
import { Query, splitTarget } from '../../../gateway/query.js';
import type { GatewayDependencies } from '../../../gateway/resource-call.js';
import { bytesResponse, JSON_TYPE, jsonResponse } from '../../../gateway/respond.js';
import { HostScraper } from './host-scraper.js';
import { podEndpointOf, SCRAPE_ANNOTATION, wantsScraping } from './pod-endpoint.js';
import { listTargets } from './scrape-targets.js';
import { StateMetrics } from './state/state-metrics.js';

export type MetricsRoutesDependencies = Pick<GatewayDependencies, 'caches' | 'catalog' | 'clock' | 'turn'> & {
  readonly bus: Bus;
  readonly proxy: RequestProxy;
};

const TEXT = 'text/plain; version=0.0.4; charset=utf-8';
const QUERY_MS = 30_000;
const HOST = /^\/metrics\/hosts\/([^/]+)(?:\/(scheduler|controllers))?$/;
const NODE = /^\/metrics\/nodes\/([^/]+)(\/(?:cadvisor|probes|resource|proxy|node-exporter))?$/;
const POD = /^\/metrics\/pods\/([^/]+)\/([^/]+)$/;
/** No dots or escapes, so the path that was authorized is the path that is served. */
const SERVER = /^\/monitoring\/(prometheus|alertmanager)(\/api\/[\w/:-]+)$/;

export class MetricsRoutes {
  readonly #hosts: HostScraper;
  readonly #state: StateMetrics;

  constructor(private readonly deps: MetricsRoutesDependencies) {
    this.#hosts = new HostScraper(deps.bus, deps.clock);
    this.#state = new StateMetrics(deps);
  }

  /** Returns undefined for an unknown path. `address` is this gateway's, for requests without a Host header. */
  async answer(request: ApiRequest, address: string): Promise<ApiResponse | undefined> {
    const { path, query } = splitTarget(request.target);
    const [, server, api] = SERVER.exec(path) ?? [];
    if (server) return this.#callServer(request, server as MonitoringServer, `${api}${query && `?${query}`}`);
    if (request.method !== 'GET' && request.method !== 'HEAD') throw new MethodNotAllowedError();
    if (path === '/monitoring/status') return jsonResponse(200, await this.#status());
    if (path === '/metrics/targets') return this.#targets(request, new Query(query), address);
    if (path === '/metrics/state')
      return { status: 200, headers: { 'content-type': TEXT }, body: await this.#state.read() };
    const [, host, role = 'host'] = HOST.exec(path) ?? [];
    if (host) return bytesResponse(200, Buffer.from(String(await this.#hosts.ask(host, role as 'host'))), TEXT);
    const [, node, part = ''] = NODE.exec(path) ?? [];
    if (node) return this.#scrapeNode(request, node, part);
    const [, namespace, pod] = POD.exec(path) ?? [];
    return pod === undefined ? undefined : this.#scrapePod(request, namespace!, pod);
  }

  async #targets(request: ApiRequest, query: Query, own: string): Promise<ApiResponse> {
    const { caches } = this.deps;
    const address = headerOf(request, ':authority') ?? headerOf(request, 'host') ?? own;
    const hosts = () => this.#hosts.names();
    const hasNodeExporters = async () => (await this.#settings()) !== undefined;
    const isSingleProcess = 'isSoleWriter' in caches && caches.isSoleWriter === true;
    return jsonResponse(200, await listTargets({ caches, address, isSingleProcess, hosts, hasNodeExporters }, query));
  }

  async #settings(): Promise<KubeObject | undefined> {
    const secrets = await this.deps.caches.of('secrets');
    await secrets.fresh();
    return secrets.get(MONITORING_KEY)?.object;
  }

  async #status(): Promise<MonitoringStatus> {
    const secret = await this.#settings();
    if (!secret) return { isEnabled: false };
    const { host } = readMonitoringSettings(secret);
    try {
      return (await this.#hosts.ask(host, 'monitoring')) as MonitoringStatus;
    } catch (error) {
      if (!(error instanceof ServiceUnavailableError)) throw error;
      return { isEnabled: true, host, error: error.message };
    }
  }

  async #callServer(request: ApiRequest, server: MonitoringServer, path: string): Promise<ApiResponse> {
    const body = request.body && Buffer.from(request.body).toString();
    const call = { method: request.method, path, body, contentType: headerOf(request, 'content-type') };
    const response = await callMonitoring(this.deps.bus, server, { ...call, timeoutMs: QUERY_MS });
    return bytesResponse(response.status, Buffer.from(response.body), JSON_TYPE);
  }

  async #scrapeNode(request: ApiRequest, node: string, part: string): Promise<ApiResponse> {
    if (!(await this.deps.caches.of('nodes')).get(node))
      throw new NotFoundError({ group: '', resource: 'nodes', name: node });
    const isExporter = part === '/node-exporter';
    if (isExporter && !(await this.#settings()))
      throw new BadRequestError('node exporters are off: run `troupe monitoring enable`');
    return this.#scrape(request, { node, open: { kind: 'nodeHttp' } }, isExporter ? part : `/metrics${part}`);
  }

  async #scrapePod(request: ApiRequest, namespace: string, name: string): Promise<ApiResponse> {
    const entry = (await this.deps.caches.of('pods')).get(keyOf(namespace, name));
    if (!entry) throw new NotFoundError({ group: '', resource: 'pods', name });
    const pod = entry.object as Pod;
    const endpoint = wantsScraping(pod)
      ? podEndpointOf(pod)
      : `it is not running, or ${SCRAPE_ANNOTATION} is not "true"`;
    const destination = typeof endpoint === 'string' ? undefined : podDestination(entry, endpoint.port);
    if (typeof endpoint === 'string' || !destination)
      throw new BadRequestError(
        `cannot scrape pod ${entry.key}: ${typeof endpoint === 'string' ? endpoint : 'it has no node'}`,
      );
    return this.#scrape(request, destination, endpoint.path, endpoint.isTls);
  }

  /** Passes on neither the caller's headers nor the target's, so a target cannot redirect Prometheus and its token. */
  async #scrape(request: ApiRequest, to: Destination, path: string, isTls = false): Promise<ApiResponse> {
    const acceptsGzip = /\bgzip\b/.test(headerOf(request, 'accept-encoding') ?? '');
    const headers = { accept: 'text/plain;version=0.0.4', ...(acceptsGzip && { 'accept-encoding': 'gzip' }) };
    const live = request.live && { body: undefined, onDisconnect: (fn: () => void) => request.live?.onDisconnect(fn) };
    const response = await this.deps.proxy.pass({
      request: { method: 'GET', target: path, headers, body: undefined, identity: undefined, live },
      target: { ...to, isTls, host: 'localhost' },
      prefix: '',
      path,
    });
    const isGzip = response.headers['content-encoding'] === 'gzip';
    const isOpenMetrics = String(response.headers['content-type']).startsWith('application/openmetrics-text');
    return {
      ...response,
      status: response.status === 200 ? 200 : 502,
      headers: {
        'content-type': isOpenMetrics ? 'application/openmetrics-text; version=1.0.0; charset=utf-8' : TEXT,
        'x-content-type-options': 'nosniff',
        ...(isGzip && { 'content-encoding': 'gzip' }),
      },
    };
  }
}
