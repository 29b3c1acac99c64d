/**
 * Request counts and durations, under the names and labels of kube-apiserver. A request is recorded once, in a
 * histogram of its own label set, and the three families are derived from those on each scrape. That costs a third of
 * recording each family by its seven labels.
 */
import { Histogram } from 'prom-client';
import type { MetricsRegistry } from '../runtime/metrics/metrics-registry.js';
import { type Labels, labelText } from '../runtime/metrics/prometheus-text.js';
import type { ResourcePath } from './resource-path.js';

/** Includes 1, 5 and 30 s, the limits of Kubernetes' latency SLOs. */
const BUCKETS_SECONDS = [0.005, 0.025, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60];
const SERIES_MAX = 5000;
/** As in Kubernetes, writes are reported by their HTTP method. */
const METHODS: Readonly<Record<string, string>> = { create: 'POST', update: 'PUT', deletecollection: 'DELETE' };
const VERBS = new Set(['GET', 'HEAD', 'LIST', 'WATCH', 'POST', 'PUT', 'PATCH', 'DELETE']);
const LONG_RUNNING = new Set(['attach', 'exec', 'log', 'portforward', 'proxy']);

const TOTAL = 'apiserver_request_total';
const DURATION = 'apiserver_request_duration_seconds';
const SLI = 'apiserver_request_sli_duration_seconds';

interface Series {
  readonly type: string;
  readonly labels: Labels;
  readonly code: number;
  readonly seconds: Histogram;
}

/** Sums by the sample's suffix and labels. */
type Samples = Map<string, number>;

export class RequestMetrics {
  readonly #series = new Map<string, Series>();

  /** `path` is absent if the request was not routed to a resource. */
  observe(verb: string, type: string, code: number, ms: number, path?: ResourcePath): void {
    const scope = scopeOf(verb, path);
    const key = `${verb} ${type} ${code} ${scope} ${path?.version} ${path?.subresource}`;
    const series = this.#series.get(key) ?? this.#add(key, { type, code, labels: labelsOf(verb, type, scope, path) });
    series.seconds.observe(ms / 1000);
  }

  /** Removes the series of a deleted type. */
  forget(type: string): void {
    for (const [key, series] of this.#series) if (series.type === type) this.#series.delete(key);
  }

  /** Beyond the limit, requests are counted without their resource, so that a first error still shows. */
  #add(key: string, series: Omit<Series, 'seconds'>): Series {
    if (this.#series.size < SERIES_MAX) return this.#create(key, series);
    const { code } = series;
    const { verb = '', subresource = '' } = series.labels;
    const labels = {
      ...labelsOf(verb, '', '', undefined),
      subresource: LONG_RUNNING.has(subresource) ? subresource : '',
    };
    const shared = `${verb} ${code} ${labels.subresource}`;
    return this.#series.get(shared) ?? this.#create(shared, { type: '', code, labels });
  }

  #create(key: string, identity: Omit<Series, 'seconds'>): Series {
    const seconds = new Histogram({ name: DURATION, help: 'Duration', buckets: [...BUCKETS_SECONDS], registers: [] });
    const series = { ...identity, seconds };
    this.#series.set(key, series);
    return series;
  }

  async text(): Promise<string> {
    const [totals, durations, slis] = [new Map(), new Map(), new Map()] as [Samples, Samples, Samples];
    for (const { labels, code, seconds } of this.#series.values()) {
      const text = labelText(labels);
      const isSli = labels['verb'] !== 'WATCH' && !LONG_RUNNING.has(labels['subresource']!);
      for (const { metricName = '', labels: bucket, value } of (await seconds.get()).values) {
        const suffix = metricName.slice(DURATION.length);
        const sample = `${suffix}{${text}${suffix === '_bucket' ? `,le="${bucket['le']}"` : ''}}`;
        add(durations, sample, value);
        if (isSli) add(slis, sample, value);
        if (suffix === '_count') add(totals, `{${text},code="${code}"}`, value);
      }
    }
    return [
      family(TOTAL, 'counter', 'Requests by verb, resource and code.', totals),
      family(DURATION, 'histogram', 'Time from request to response; for watches, until the stream starts.', durations),
      family(SLI, 'histogram', 'Time from request to response, without watches and streams. Includes webhooks.', slis),
    ].join('');
  }
}

/** Includes one day and one week, the limits of the usual alerts. */
const EXPIRY_BUCKETS_SECONDS = [0, 3_600, 21_600, 86_400, 345_600, 604_800, 2_592_000, 7_776_000, 31_104_000];

export function createExpiryObserver(registry: MetricsRegistry): (remainingMs: number) => void {
  const help = 'The remaining lifetime of the client certificate of each request that has one.';
  const seconds = registry.histogram('apiserver_client_certificate_expiration_seconds', help, EXPIRY_BUCKETS_SECONDS);
  return (remainingMs) => seconds.observe(remainingMs / 1000);
}

function scopeOf(verb: string, path: ResourcePath | undefined): string {
  if (!path) return '';
  if (path.name !== undefined || verb === 'create') return 'resource';
  return path.namespace === undefined ? 'cluster' : 'namespace';
}

function labelsOf(name: string, type: string, scope: string, path: ResourcePath | undefined): Labels {
  const verb = Object.hasOwn(METHODS, name) ? METHODS[name]! : name.toUpperCase();
  const [resource = '', ...group] = type.split('.');
  return {
    verb: VERBS.has(verb) ? verb : 'other',
    group: group.join('.'),
    version: path?.version ?? '',
    resource,
    subresource: path?.subresource ?? '',
    scope,
  };
}

const add = (samples: Samples, sample: string, value: number) =>
  samples.set(sample, (samples.get(sample) ?? 0) + value);

function family(name: string, type: string, help: string, samples: Samples): string {
  const lines = Array.from(samples, ([sample, value]) => `${name}${sample} ${value}\n`);
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join('')}`;
}
