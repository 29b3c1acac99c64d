/** Measures the CPU cost of 1,000 idle HorizontalPodAutoscalers by comparing one cluster without and with them. */
import { setTimeout as pause } from 'node:timers/promises';
import { cpuMs } from '../harness/process-facts.js';
import type { Figure } from '../harness/report.js';
import { TroupeServer } from '../harness/troupe-server.js';
import { H2Connection } from '../load/h2-connection.js';
import { PodCounter } from '../load/pod-counter.js';
import { post } from '../load/request.js';
import { deployment, deployments } from './rollout.js';

const count = 1_000;
const nodes = 100;
/** Covers four syncs of each autoscaler. */
const measuredMs = 60_000;
/** New autoscalers sync more often, and the events of 1,000 pods must be written first. */
const settleMs = 75_000;
const aimPercent = 3;
const autoscalers = '/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers';

export async function autoscaling(say: (text: string) => void): Promise<readonly Figure[]> {
  const troupe = await TroupeServer.start({ nodes });
  const connection = await H2Connection.open(troupe.target);
  try {
    const pods = new PodCounter(connection);
    for (let i = 0; i < count; i++) await post(connection, deployments, steady(`web-${i}`));
    await pods.until(count);
    const before = await sharePercent(troupe);
    say(`${count} Deployments with one pod each: ${before.toFixed(2)} % of a core`);
    for (let i = 0; i < count; i++) await post(connection, autoscalers, autoscaler(`web-${i}`));
    const after = await sharePercent(troupe);
    say(`with an autoscaler each: ${after.toFixed(2)} %`);
    if (pods.seen.size !== count)
      throw new Error(`the autoscalers were not idle: expected ${count} pods, found ${pods.seen.size}`);
    const own = after - before;
    const limit = `${aimPercent} % (target)`;
    return [
      {
        name: `CPU use of ${count} idle HorizontalPodAutoscalers`,
        value: `${own.toFixed(1)} % of a core`,
        limit,
        ratio: own / aimPercent,
      },
    ];
  } finally {
    connection.close();
    await troupe.stop();
  }
}

async function sharePercent({ pid }: TroupeServer): Promise<number> {
  await pause(settleMs);
  const before = cpuMs(pid);
  await pause(measuredMs);
  return ((cpuMs(pid) - before) / measuredMs) * 100;
}

/**
 * A Deployment whose pod uses half of its CPU request. Usage is rounded up to whole millicores, so with a request of a
 * few millicores the rounding alone would exceed the tolerance.
 */
function steady(name: string) {
  const made = deployment(name, 1);
  const { template } = made.spec;
  const annotations = { 'simulated.troupe.dev/cpu-usage': '50m' };
  const metadata = { ...template.metadata, annotations };
  const containers = template.spec.containers.map((one) => ({ ...one, resources: { requests: { cpu: '100m' } } }));
  return { ...made, spec: { ...made.spec, template: { metadata, spec: { ...template.spec, containers } } } };
}

function autoscaler(name: string) {
  const target = { type: 'Utilization', averageUtilization: 50 };
  return {
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: { name },
    spec: {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name },
      minReplicas: 1,
      maxReplicas: 10,
      metrics: [{ type: 'Resource', resource: { name: 'cpu', target } }],
    },
  };
}
