/**
 * The node agent's HTTP API, with the kubelet's paths and formats. Requests arrive over the bus from gateways, which
 * have already authenticated the caller.
 */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { constants, createGzip } from 'node:zlib';
import { PROBED_POOLS_MAX } from '../../networking/proxy/ingress-proxy-status.js';
import type { BusStream } from '../../bus/stream.js';
import { toDuplex } from '../../bus/stream-duplex.js';
import type { Clock } from '../../runtime/process/clock.js';
import { type LogOptions, type PodStreamOpen, streamChannel } from '../../schemas/messages/node-link.js';
import type { ClaimUsage, UsageSample } from '../../schemas/messages/node-usage.js';
import type { NodeAgentOptions } from '../node/agent-dependencies.js';
import type { NodeReports } from '../node/node-streams.js';
import { agentMetrics, healthMetrics, probeMetrics } from './agent-metrics.js';
import { cadvisorMetrics } from './cadvisor-metrics.js';
import { kubeletConfig } from './kubelet-config.js';
import { type KnownPod, type MachineFacts, NodeSampler } from './node-sample.js';
import { resourceMetrics } from './resource-metrics.js';
import { responseStream } from './response-stream.js';
import { statsSummary } from './stats-summary.js';
import { usageSample } from './usage-sample.js';
import type { UsageReader } from '../cgroups/usage.js';
import type { VolumeSizes } from '../volumes/volume-sizes.js';
import { VolumeUsage } from './volume-usage.js';

export interface EndpointDependencies {
  readonly nodeName: string;
  readonly clock: Clock;
  readonly usage: UsageReader;
  readonly options?: NodeAgentOptions | undefined;
  readonly reports?: NodeReports | undefined;
  readonly sizes?: VolumeSizes | undefined;
  machine(): MachineFacts;
  pods(): Iterable<KnownPod>;
  /** Writes a container's log to the stream, then closes the stream, passing on any error. */
  logs(open: PodStreamOpen, stream: BusStream): Promise<void>;
}

const METRICS = 'text/plain; version=0.0.4; charset=utf-8';
/** The default number of lines returned from the ingress proxy's access log. */
const REQUESTS = 100;
const LOGS = /^\/containerLogs\/([^/]+)\/([^/]+)\/([^/]+)$/;

export class AgentEndpoints {
  readonly #server = createServer((request, response) => void this.#answer(request, response));
  readonly #sampler: NodeSampler;
  readonly #volumes: VolumeUsage;

  constructor(private readonly deps: EndpointDependencies) {
    this.#sampler = new NodeSampler(deps.usage, deps.clock);
    this.#volumes = new VolumeUsage(deps.usage, deps.clock, deps.sizes);
  }

  /** Serves the stream as one HTTP connection. */
  serve(stream: BusStream): void {
    const socket = toDuplex(stream, streamChannel.data);
    socket.on('error', () => {}); // The client disconnected.
    this.#server.emit('connection', socket);
  }

  /** Returns the compact numeric sample that the node-link requests. */
  async usage(): Promise<UsageSample> {
    return usageSample(await this.#sample(false));
  }

  async claimUsage(): Promise<ClaimUsage[]> {
    const usedOf = (free: number, total: number) => (total > 0 ? 1 - free / total : 0);
    return (await this.#volumes.of(this.deps.pods())).map(({ pod, claim, disk }) => ({
      podUid: pod.metadata.uid,
      claim,
      usedFraction: usedOf(disk.availableBytes, disk.capacityBytes),
      usedInodesFraction: usedOf(disk.inodesFree, disk.inodes),
    }));
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    try {
      const url = new URL(`http://node${request.url}`); // With a base URL, the path `//x` would be parsed as a host.
      if (request.method !== 'GET' && request.method !== 'HEAD') send(response, 405, 'Method Not Allowed\n');
      else if (!(await this.#get(url, response))) send(response, 404, '404 page not found\n');
    } catch (error) {
      if (response.headersSent) response.destroy();
      else if (!response.destroyed) send(response, 500, `${(error as Error).message}\n`);
    }
  }

  /** Returns false if the path is not served. */
  async #get({ pathname, searchParams }: URL, response: ServerResponse): Promise<boolean> {
    const { reports } = this.deps;
    switch (pathname.length > 1 ? pathname.replace(/\/$/, '') : pathname) {
      case '/healthz':
      case '/healthz/log':
      case '/healthz/ping':
      case '/healthz/syncloop':
        return send(response, 200, 'ok');
      case '/metrics':
        return sendMetrics(response, [
          await this.#ownMetrics(),
          (await reports?.ownMetrics?.()) ?? '',
          reports?.edgeMetrics?.() ?? '',
        ]);
      case '/metrics/proxy':
        return reports?.proxyMetrics !== undefined && sendMetrics(response, [await reports.proxyMetrics()]);
      case '/metrics/slis':
        return sendMetrics(response, [healthMetrics(performance.timeOrigin)]);
      case '/node-exporter':
        return reports?.scrapeExporter !== undefined && sendMetrics(response, await reports.scrapeExporter());
      case '/configz':
        return sendJson(response, kubeletConfig(this.deps.options ?? {}, this.deps.machine()));
      case '/metrics/resource':
        return sendMetrics(response, [resourceMetrics(await this.#sample(false))]);
      case '/metrics/cadvisor':
        return sendMetrics(response, cadvisorMetrics(await this.#sample(true)));
      case '/metrics/probes':
        return sendMetrics(response, [probeMetrics([...this.deps.pods()])]);
      case '/stats/summary':
        return sendJson(response, await this.#summary(searchParams.get('only_cpu_and_memory') === 'true'));
      case '/pods':
        return sendJson(response, this.#podList());
      case '/runningpods':
        return sendJson(response, this.#runningPods());
      case '/network':
        return this.#network(searchParams, response);
      case '/edge':
        return sendStatus(
          response,
          await this.deps.reports?.ingressProxy?.(searchParams.get('probe')?.split(',', PROBED_POOLS_MAX)),
        );
      case '/edge/requests':
        return this.#edgeRequests(searchParams, response);
      default:
        return this.#logs(pathname, searchParams, response);
    }
  }

  async #network(query: URLSearchParams, response: ServerResponse): Promise<boolean> {
    const [namespace, service] = ['namespace', 'service'].map((name) => query.get(name) || undefined);
    const { reports } = this.deps;
    const dataPath = query.get('test') === 'true' ? await reports?.testDataPath?.() : undefined;
    const status = await reports?.network?.({ namespace, service });
    return sendStatus(response, status && { ...status, dataPath });
  }

  async #edgeRequests(query: URLSearchParams, response: ServerResponse): Promise<boolean> {
    const { tailLines = REQUESTS } = logOptionsOf(query);
    const lines = await this.deps.reports?.edgeRequests?.(tailLines);
    return lines !== undefined && send(response, 200, lines);
  }

  #sample(withDetails: boolean) {
    return this.#sampler.getSample(this.deps.machine(), this.deps.pods(), withDetails);
  }

  async #summary(onlyCpuAndMemory: boolean): Promise<object> {
    const sample = await this.#sample(!onlyCpuAndMemory);
    const volumes = onlyCpuAndMemory ? undefined : await this.#volumes.withSizes(this.deps.pods());
    return statsSummary(this.deps.nodeName, sample, volumes);
  }

  #podList(): object {
    const items = Array.from(this.deps.pods(), (known) => ({ ...known.pod, status: known.status() }));
    return { kind: 'PodList', apiVersion: 'v1', metadata: {}, items };
  }

  /** Like the kubelet, lists only what the runtime knows: the pods' names and their running containers. */
  #runningPods(): object {
    const items = [...this.deps.pods()].flatMap((known) => {
      const { metadata, spec } = known.pod;
      const containers = [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])]
        .filter(({ name }) => known.container(name)?.current.state === 'running')
        .map(({ name, image }) => ({ name, image, resources: {} }));
      const { name, namespace, uid } = metadata;
      return containers.length > 0 ? { metadata: { name, namespace, uid }, spec: { containers }, status: {} } : [];
    });
    return { kind: 'PodList', apiVersion: 'v1', metadata: {}, items };
  }

  async #ownMetrics(): Promise<string> {
    const pods = [...this.deps.pods()];
    const { user, system } = process.cpuUsage();
    const own = {
      cpuSeconds: (user + system) / 1e6,
      memoryBytes: process.memoryUsage.rss(),
      startedAtMs: performance.timeOrigin,
    };
    return agentMetrics(this.deps.nodeName, pods, await this.#volumes.withSizes(pods), own);
  }

  #logs(path: string, query: URLSearchParams, response: ServerResponse): boolean {
    const [, namespace, pod, container] = LOGS.exec(path)?.map(decodeURIComponent) ?? [];
    if (!namespace || !pod || !container) return false;
    response.setHeader('content-type', 'text/plain');
    const open: PodStreamOpen = { kind: 'logs', namespace, pod, uid: '', container, options: logOptionsOf(query) };
    void this.deps.logs(open, responseStream(response));
    return true;
  }
}

function logOptionsOf(query: URLSearchParams): LogOptions {
  const isSet = (name: string) => query.has(name) && !/^(0|false)$/i.test(query.get(name) ?? '');
  const number = (name: string) => (/^\d{1,15}$/.test(query.get(name) ?? '') ? Number(query.get(name)) : undefined);
  const tailLines = number('tailLines');
  const limitBytes = number('limitBytes');
  const sinceSeconds = number('sinceSeconds');
  const sinceTime = query.get('sinceTime');
  return {
    follow: isSet('follow'),
    previous: isSet('previous'),
    timestamps: isSet('timestamps'),
    ...(tailLines === undefined ? {} : { tailLines }),
    ...(limitBytes === undefined ? {} : { limitBytes }),
    ...(sinceSeconds === undefined ? {} : { sinceSeconds }),
    ...(sinceTime && !Number.isNaN(Date.parse(sinceTime)) ? { sinceTime } : {}),
  };
}

function send(response: ServerResponse, status: number, text: string, type = 'text/plain; charset=utf-8'): true {
  if (!response.headersSent) response.writeHead(status, { 'content-type': type });
  response.end(text);
  return true;
}

/**
 * Streams metrics with backpressure, gzipped if the client accepts that, as Prometheus does: each pod adds 26 kB.
 * Throws if the client disconnects.
 */
async function sendMetrics(response: ServerResponse, parts: Iterable<string> | Readable): Promise<true> {
  const isCompressed = /(^|[\s,])gzip\b/.test(String(response.req.headers['accept-encoding']));
  const source = Readable.from(parts);
  response.writeHead(200, { 'content-type': METRICS, ...(isCompressed && { 'content-encoding': 'gzip' }) });
  if (isCompressed) await pipeline(source, createGzip({ level: constants.Z_BEST_SPEED }), response);
  else await pipeline(source, response);
  return true;
}

const sendStatus = (response: ServerResponse, status: object | undefined): boolean =>
  status !== undefined && sendJson(response, status);

const sendJson = (response: ServerResponse, value: object): true =>
  send(response, 200, `${JSON.stringify(value)}\n`, 'application/json');
