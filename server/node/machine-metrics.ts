/** Assembles what a real node serves to Prometheus. */
import type { Threshold } from '../../node-agent/housekeeping/thresholds.js';
import { WorkMetrics } from '../../node-agent/kubelet-api/work-metrics.js';
import type { NodeReports } from '../../node-agent/node/node-streams.js';
import { type Job, NODE_JOBS_ANNOTATION } from '../../schemas/monitoring/monitoring-settings.js';
import { addProcessSeries } from '../process/process-series.js';
import type { MachineDependencies } from './machine.js';
import type { NodeParts } from '../../features/feature.js';

export interface MachineMetrics {
  readonly work: WorkMetrics;
  readonly reports: Pick<NodeReports, 'ownMetrics' | 'proxyMetrics' | 'scrapeExporter'>;
  /** For the Node. */
  readonly annotations: Readonly<Record<string, string>>;
}

interface MachineMetricsOptions {
  readonly thresholds: readonly Threshold[];
  readonly routesServices: boolean;
  readonly exporter: NodeParts['exporter'];
}

export function openMachineMetrics(deps: MachineDependencies, options: MachineMetricsOptions): MachineMetrics {
  const { metrics, clock } = deps;
  const { thresholds, routesServices, exporter } = options;
  if (!deps.openPort) addProcessSeries(metrics.node, false); // Otherwise the gateway reports this process.
  const jobs: Job[] = routesServices ? ['kube-proxy'] : [];
  if (exporter) jobs.push('node-exporter');
  const signals = thresholds.map(({ signal }) => signal);
  return {
    work: new WorkMetrics(metrics.node, clock, signals),
    reports: {
      ownMetrics: () => metrics.node.text(),
      proxyMetrics: () => metrics.proxy.text(),
      scrapeExporter: exporter && (() => exporter.scrape()),
    },
    annotations: { [NODE_JOBS_ANNOTATION]: jobs.join() },
  };
}
