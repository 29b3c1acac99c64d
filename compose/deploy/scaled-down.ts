/** An action keeps a service's replicas, so it must say when that leaves the service down. */
import type { KubeObject } from '../../schemas/meta/object.js';
import { isStopped, serviceNameOf } from '../../schemas/stacks/service-actions.js';
import type { Reporter } from './stack-error.js';

const isScaledDown = (workload: KubeObject): boolean => workload['spec'].replicas === 0 && !isStopped(workload);

export function warnOfScaledDown(workloads: readonly KubeObject[], reporter: Reporter): void {
  for (const workload of workloads.filter(isScaledDown))
    reporter.warn(`${serviceNameOf(workload)} does not run, because it is scaled to 0; scale it up or deploy it again`);
}
