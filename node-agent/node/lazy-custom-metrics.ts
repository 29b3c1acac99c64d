/** Loads the code that measures custom metrics when an autoscaler first asks for one. */
import type { Clock } from '../../runtime/process/clock.js';
import type { CustomMetrics } from '../custom-metrics/custom-metrics.js';
import type { PodWorker } from '../pod/pod-worker.js';
import type { HostAccess } from './node-streams.js';

export class LazyCustomMetrics {
  #metrics: Promise<CustomMetrics> | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly host: HostAccess | undefined,
    private readonly pods: () => Iterable<PodWorker>,
  ) {}

  load(): Promise<CustomMetrics> {
    const { clock, host, pods } = this;
    const deps = { clock, pods, hasNetwork: host !== undefined, countRequests: host?.reports?.countRequests };
    return (this.#metrics ??= import('../custom-metrics/custom-metrics.js').then(
      ({ CustomMetrics: Metrics }) => new Metrics(deps),
    ));
  }
}
