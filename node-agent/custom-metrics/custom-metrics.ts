/** Measures pods' own metrics and Ingress requests for autoscalers. Loaded on the first request. */
import type { Clock } from '../../runtime/process/clock.js';
import { FairLimiter } from '../../runtime/process/fair-limiter.js';
import { httpsCall } from '../../runtime/services/https-call.js';
import { joinHostPort } from '../../schemas/addresses/listen-address.js';
import type { PodMetricRequest, PodMetricValue } from '../../schemas/messages/custom-metrics.js';
import type { RequestRate, RequestRateRequest } from '../../schemas/messages/custom-metrics.js';
import { compileSelector } from '../../schemas/meta/label-selector.js';
import type { KnownPod } from '../kubelet-api/node-sample.js';
import { CounterRates } from './counter-rates.js';
import { readMetric } from './exposition.js';
import { metricsEndpointOf } from './metrics-endpoint.js';

export interface CustomMetricsDependencies {
  readonly clock: Clock;
  /** Simulated pods have addresses that belong to nobody, or to somebody else. */
  readonly hasNetwork: boolean;
  pods(): Iterable<KnownPod>;
  /** Request counts by rule; undefined if the proxy has no rule of the source. */
  readonly countRequests?: ((source: string) => ReadonlyMap<string, number> | undefined) | undefined;
}

const SCRAPE_MS = 3_000;
const PAGE_BYTES_MAX = 4 * 1024 ** 2;
/** Together with the size of a page, this bounds the memory of scrapes. */
const CONCURRENT_SCRAPES_MAX = 16;
/** Further scrapes, for namespaces that have none running. */
const RESERVED_SCRAPES = 4;
const NO_STREAMS = { openStream: () => Promise.reject(new Error('pods are scraped directly')) };

export class CustomMetrics {
  readonly #rates: CounterRates;
  readonly #scrapes = new FairLimiter(CONCURRENT_SCRAPES_MAX, RESERVED_SCRAPES);

  constructor(private readonly deps: CustomMetricsDependencies) {
    this.#rates = new CounterRates(deps.clock);
  }

  /** Omits pods that are not on this node. */
  podMetric(request: PodMetricRequest): Promise<PodMetricValue[]> {
    const wanted = new Set(request.podUids);
    const pods = [...this.deps.pods()].filter(({ pod }) => wanted.has(pod.metadata.uid));
    return Promise.all(
      pods.map((known) => {
        const { uid } = known.pod.metadata;
        return this.#valueOf(known, request).then(
          (value) => ({ uid, value }),
          (error: Error) => ({ uid, error: error.message }),
        );
      }),
    );
  }

  async requestRate({ source }: RequestRateRequest): Promise<RequestRate> {
    const counts = this.deps.countRequests?.(source);
    const again = async () => this.deps.countRequests?.(source) ?? new Map<string, number>();
    return counts ? { perSecond: await this.#rates.of(source, counts, again) } : {};
  }

  async #valueOf(known: KnownPod, { metric, selector }: PodMetricRequest): Promise<number> {
    const deadlineMs = this.deps.clock.monotonic() + 3 * SCRAPE_MS;
    const matches = selector ? compileSelector(selector) : () => true;
    const scrape = async () => readMetric(await this.#scrape(known, deadlineMs), metric, matches);
    const read = () => this.#scrapes.run(known.pod.metadata.namespace ?? '', scrape);
    const { isCounter, values } = await read();
    if (!isCounter) return [...values.values()].reduce((sum, value) => sum + value, 0);
    const key = JSON.stringify([known.pod.metadata.uid, metric, selector]);
    return this.#rates.of(key, values, async () => (await read()).values);
  }

  /** Connects only to the pod's own address, and follows no redirect. */
  async #scrape(known: KnownPod, deadlineMs: number): Promise<string> {
    if (!this.deps.hasNetwork) throw new Error('simulated pods serve no metrics');
    const { scheme, port, path } = metricsEndpointOf(known.pod);
    const address = known.status().podIP;
    if (!address || !known.sandbox) throw new Error('the pod has no address');
    const timeoutMs = Math.min(SCRAPE_MS, Math.floor(deadlineMs - this.deps.clock.monotonic()));
    if (timeoutMs <= 0) throw new Error('other pods on the node took too long to serve their metrics');
    const url = `${scheme}://${joinHostPort(address, port)}${path}`;
    const { status, body } = await httpsCall(NO_STREAMS, {
      method: 'GET',
      url,
      to: { address, port },
      tls: { rejectUnauthorized: false }, // As for probes: no certificate names a pod's address.
      headers: { accept: 'text/plain;version=0.0.4' },
      timeoutMs,
      responseBytesMax: PAGE_BYTES_MAX,
    });
    if (status !== 200) throw new Error(`Get "${url}": status ${status}`);
    return body.toString();
  }
}
