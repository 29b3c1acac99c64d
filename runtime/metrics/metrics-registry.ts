/**
 * The metrics of one role: gateway, host or node. Counters and histograms belong to prom-client. Values that exist
 * anyway, such as a queue's length, are read by a collector when somebody scrapes, and cost nothing in between.
 */
import { Counter, Histogram, Registry } from 'prom-client';
import { type Family, familyText } from './prometheus-text.js';

/** Returns families, or text in the exposition format. A family must come from one collector only. */
export type Collector = () => Collected | Promise<Collected>;
type Collected = string | readonly Family[];

export class MetricsRegistry {
  readonly #registry = new Registry();
  readonly #collectors = new Set<Collector>();

  /** Returns the same counter for the same name. Label values must come from a bounded set. */
  counter<Label extends string>(name: string, help: string, labelNames: readonly Label[] = []): Counter<Label> {
    const known = this.#registry.getSingleMetric(name) as Counter<Label> | undefined;
    return known ?? new Counter({ name, help, labelNames, registers: [this.#registry] });
  }

  /** Returns the same histogram for the same name. Label values must come from a bounded set. */
  histogram<Label extends string>(
    name: string,
    help: string,
    buckets: readonly number[],
    labelNames: readonly Label[] = [],
  ): Histogram<Label> {
    const known = this.#registry.getSingleMetric(name) as Histogram<Label> | undefined;
    return known ?? new Histogram({ name, help, labelNames, buckets: [...buckets], registers: [this.#registry] });
  }

  /** Calls `collector` on each scrape. Returns a function that removes it. */
  collect(collector: Collector): () => void {
    this.#collectors.add(collector);
    return () => this.#collectors.delete(collector);
  }

  /** Rejects if a collector does, so that Prometheus reports a failed scrape instead of missing series. */
  async text(): Promise<string> {
    const collected = await Promise.all(Array.from(this.#collectors, async (collector) => collector()));
    const texts = collected.map((part) => (typeof part === 'string' ? part : part.map(familyText).join('')));
    return `${texts.join('')}${(await this.#registry.metrics()).replace(/^\n/gm, '')}`;
  }
}

/** One registry per role, so that a process with several roles serves each series on one endpoint only. */
export class ProcessMetrics {
  readonly gateway = new MetricsRegistry();
  readonly host = new MetricsRegistry();
  /** A host serves these two separately, as Kubernetes' components do. */
  readonly scheduler = new MetricsRegistry();
  readonly controllers = new MetricsRegistry();
  /** Service rules, which a node serves separately, as kube-proxy does. */
  readonly proxy = new MetricsRegistry();
  readonly node = new MetricsRegistry();
}
