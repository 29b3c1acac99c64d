/**
 * Measures a Deployment of 1,000 simulated pods, from its creation until all pods are ready. Every state of every pod
 * is committed, so the baseline is the store's commit rate.
 */
import { distributionOf, median } from '../harness/distribution.js';
import { type Figure, ms, perSecond } from '../harness/report.js';
import { SimulatedCluster } from '../harness/simulated-cluster.js';
import { H2Connection } from '../load/h2-connection.js';
import { PodCounter, READY } from '../load/pod-counter.js';
import { post, remove } from '../load/request.js';

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 3);
export const replicas = 1_000;
const nodes = 20;
/** Created, bound, started, ready. */
const commitsPerPod = 4;
const podBytes = 3_000;
export const deployments = '/apis/apps/v1/namespaces/default/deployments';

export async function rollout(say: (text: string) => void): Promise<readonly Figure[]> {
  const troupe = await SimulatedCluster.start(nodes);
  const connection = await H2Connection.open(troupe.target);
  try {
    const pods = new PodCounter(connection, READY);
    const [tookMs, bare, ages]: [number[], number[], number[]] = [[], [], []];
    for (let round = 0; round < rounds; round++) {
      bare.push((await troupe.measureBareCommits(podBytes)) / commitsPerPod);
      const startedAt = performance.now();
      await post(connection, deployments, deployment(`web-${round}`));
      await pods.until(replicas);
      tookMs.push(performance.now() - startedAt);
      for (const at of pods.seen.values()) ages.push(at - startedAt);
      say(
        `round ${round + 1}: ${replicas} pods after ${ms(tookMs.at(-1)!)}; baseline ${Math.round(bare.at(-1)!)} pods/s`,
      );
      await remove(connection, `${deployments}/web-${round}?propagationPolicy=Background`);
      await pods.until(0);
    }
    return figuresOf(tookMs, bare, ages);
  } finally {
    connection.close();
    await troupe.stop();
  }
}

export function deployment(name: string, count = replicas) {
  const labels = { app: name };
  const container = {
    name: 'main',
    image: 'registry.example.com/team/service:1',
    resources: { requests: { cpu: '10m', memory: '16Mi' } },
  };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, labels },
    spec: {
      replicas: count,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { terminationGracePeriodSeconds: 0, containers: [container] } },
    },
  };
}

function figuresOf(tookMs: readonly number[], bare: readonly number[], ages: number[]): Figure[] {
  const spread = distributionOf(ages);
  const rates = tookMs.map((took) => (replicas / took) * 1000);
  return [
    {
      name: `Time until a Deployment of ${replicas} pods is ready`,
      value: ms(median(tookMs)),
      p50: ms(spread.p50),
      p99: ms(spread.p99),
      note: `first round: ${ms(tookMs[0]!)}`,
    },
    {
      name: `Pods made ready per second in a Deployment of ${replicas}`,
      value: perSecond(median(rates)),
      limit: `${perSecond(median(bare))} (Redis commits alone)`,
      ratio: median(rates.map((rate, i) => rate / bare[i]!)),
      note: `the baseline assumes ${commitsPerPod} commits per pod`,
    },
  ];
}
