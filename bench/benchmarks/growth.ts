/** Measures Deployments of increasing size on 5,000 simulated nodes. The cost per pod must not depend on the size. */
import { median } from '../harness/distribution.js';
import { type Figure, ms } from '../harness/report.js';
import { SimulatedCluster } from '../harness/simulated-cluster.js';
import { H2Connection } from '../load/h2-connection.js';
import { ObjectCounter } from '../load/object-counter.js';
import { PodCounter } from '../load/pod-counter.js';
import { post, remove } from '../load/request.js';
import { deployment, deployments } from './rollout.js';

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 3);
const nodes = Number(process.env['BENCH_NODES'] ?? 5_000);
const sizes = (process.env['BENCH_PODS'] ?? '1000,10000,50000').split(',').map(Number);
const first = sizes[0]!;

interface Grown {
  readonly pods: number;
  /** Time from the request until the last pod is bound. */
  readonly boundMs: number;
  /** Time until the Deployment's status reports all pods ready. */
  readonly readyMs: number;
  /** CPU time that the control plane used until then. */
  readonly cpuMs: number;
}

export async function growth(say: (text: string) => void): Promise<readonly Figure[]> {
  const all: Grown[] = [];
  for (let round = 1; round <= rounds; round++) {
    const troupe = await SimulatedCluster.start(nodes);
    try {
      await grow(troupe, first); // Warm-up: until then, most of the code is not optimized.
      for (const pods of sizes) {
        const grown = await grow(troupe, pods);
        all.push(grown);
        say(`round ${round}: ${pods} pods ready after ${ms(grown.readyMs)}, ${ms(grown.cpuMs / pods)} of CPU each`);
      }
    } finally {
      await troupe.stop();
    }
  }
  return sizes.map((pods) => figureOf(pods, all));
}

async function grow(troupe: SimulatedCluster, pods: number): Promise<Grown> {
  const connection = await H2Connection.open(troupe.target);
  const name = `grown-${pods}`;
  const bound = new PodCounter(connection, '"nodeName":"');
  const running = new ObjectCounter(connection, deployments, [`"readyReplicas":${pods}`]);
  const before = troupe.cpuMs();
  const startedAt = performance.now();
  await post(connection, deployments, deployment(name, pods));
  await bound.until(pods);
  const boundMs = performance.now() - startedAt;
  await running.until(1);
  const [readyMs, spentMs] = [performance.now() - startedAt, troupe.cpuMs() - before];
  await remove(connection, `${deployments}/${name}?propagationPolicy=Background`);
  await bound.until(0);
  connection.close();
  return { pods, boundMs, readyMs, cpuMs: spentMs };
}

/** The ratio compares the CPU time per pod with that of the smallest Deployment. */
function figureOf(pods: number, all: readonly Grown[]): Figure {
  const own = all.filter((grown) => grown.pods === pods);
  const costs = (count: number) => all.filter((grown) => grown.pods === count).map((grown) => grown.cpuMs / count);
  const each = median(costs(pods));
  return {
    name: `Time until a Deployment of ${pods} pods is ready on ${nodes} nodes`,
    value: ms(median(own.map(({ readyMs }) => readyMs))),
    ...(pods !== first && {
      limit: `${ms(median(costs(first)))} (CPU per pod with ${first} pods)`,
      ratio: each / median(costs(first)),
    }),
    note: `all bound after ${ms(median(own.map(({ boundMs }) => boundMs)))}; ${ms(each)} of control-plane CPU per pod`,
  };
}
