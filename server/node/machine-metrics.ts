/** Assembles what a real node serves to Prometheus. */
import type { Threshold } from '../../node-agent/housekeeping/thresholds.js';
import { WorkMetrics } from '../../node-agent/kubelet-api/work-metrics.js';
import type { NodeReports } from '../../node-agent/node/node-streams.js';
import { type Job, NODE_JOBS_ANNOTATION } from '../../schemas/monitoring/monitoring-settings.js';
import type { NodeExporter } from '../../features/monitoring/node/node-exporter.js';
import { addProcessSeries } from '../process/process-series.js';
import type { MachineDependencies } from './machine.js';

export interface MachineMetrics {
  readonly work: WorkMetrics;
  readonly reports: Pick<NodeReports, 'ownMetrics' | 'proxyMetrics' | 'scrapeExporter'>;
  /** For the Node. */
  readonly annotations: Readonly<Record<string, string>>;
  stop(): Promise<void>;
}

interface MachineMetricsOptions {
  readonly thresholds: readonly Threshold[];
  readonly routesServices: boolean;
  /** Whether the node exporter may be installed without asking. */
  readonly mayInstall: boolean;
}

export function openMachineMetrics(deps: MachineDependencies, options: MachineMetricsOptions): MachineMetrics {
  const { metrics, clock, logger } = deps;
  const { thresholds, routesServices, mayInstall } = options;
  if (!deps.openPort) addProcessSeries(metrics.node, false); // Otherwise the gateway reports this process.
  let exporter: Promise<NodeExporter> | undefined;
  const loadExporter = async () =>
    new (await import('../../features/monitoring/node/node-exporter.js')).NodeExporter({ clock, logger, mayInstall });
  const jobs: readonly Job[] = routesServices ? ['kube-proxy', 'node-exporter'] : ['node-exporter'];
  const signals = thresholds.map(({ signal }) => signal);
  return {
    work: new WorkMetrics(metrics.node, clock, signals),
    reports: {
      ownMetrics: () => metrics.node.text(),
      proxyMetrics: () => metrics.proxy.text(),
      scrapeExporter: async () => (await (exporter ??= loadExporter())).scrape(),
    },
    annotations: { [NODE_JOBS_ANNOTATION]: jobs.join() },
    stop: async () => (await exporter)?.stop(),
  };
}
