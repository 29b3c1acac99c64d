/** Runs the lifecycle steps in orders chosen by seeds, while clients on every machine and outside check the cluster. */
import type { ClusterClient } from '../../../../client/cluster-client.js';
import type { Progress } from '../../../../server/process/progress.js';
import { SeededRandom } from '../../../../simulator/world/seeded-random.js';
import { LifecycleClients, type StepVerdict } from './lifecycle-clients.js';
import { type Cluster, type LifecycleStep } from './lifecycle-steps.js';
import { wellAgain } from './machine-faults.js';

/** The longest write pause that Troupe guarantees. */
const PAUSE_MAX_MS = 5_000;

export interface LifecycleOrders {
  readonly cluster: Cluster;
  readonly client: ClusterClient;
  /** Points to the API's virtual IP. */
  readonly kubeconfig: string;
  /** Without a virtual IP, the client on a machine uses that machine's gateway, and fails while it restarts. */
  readonly kubeconfigOn?: ((machine: Cluster['agent']) => string) | undefined;
  readonly progress: Progress;
  readonly orders: number;
  readonly seed: number;
  /** The steps of one sequence. */
  readonly steps: (random: SeededRandom, order: number) => readonly LifecycleStep[];
  readonly nodesReady: () => Promise<void>;
  /** Called for a write pause or a failed request that needs investigation. */
  readonly onLongPause: (verdict: StepVerdict) => void;
}

/** Returns true if no write was lost, no read was stale and no upgrade failed a request. */
export async function runStepOrders(story: LifecycleOrders): Promise<boolean> {
  const { cluster, client, kubeconfig, progress, orders, seed, steps, nodesReady, onLongPause } = story;
  const outside = () => ['nsenter', `--net=/proc/${cluster.lab.network.pid}/ns/net`];
  const inside = cluster.control.map((machine) => ({
    name: machine.plan.name,
    kubeconfig: story.kubeconfigOn?.(machine),
    way: () => (machine.pid === undefined ? undefined : ['nsenter', '-a', '-t', machine.pid]),
  }));
  const clients = new LifecycleClients(kubeconfig, outside, inside);
  const verdicts: StepVerdict[] = [];
  let hasFailedRequest = false;
  try {
    for (let order = 0; order < orders; order++) {
      progress.print(`Sequence ${order + 1} of ${orders}, seed ${seed + order}`);
      for (const step of steps(new SeededRandom(seed + order, 'life'), order)) {
        await wellAgain(cluster.control);
        await clients.next();
        progress.print(`  ${step.name} …`);
        await step.take(clients);
        await wellAgain(cluster.control);
        if (step.failsNoRequest) await clients.settle();
        const verdict = await clients.judge(client);
        verdicts.push(verdict);
        progress.print(`    ${saidOf(verdict)}`);
        const isExcused = (failure: string): boolean =>
          inside.some(
            (place) => place.kubeconfig !== undefined && /^(\S+) \w+ ECONN/.exec(failure)?.[1] === place.name,
          );
        const isFailed = step.failsNoRequest === true && ![...verdict.failed.keys()].every(isExcused);
        hasFailedRequest ||= isFailed;
        if (isFailed || verdict.pauseMs > PAUSE_MAX_MS) onLongPause(verdict);
        await nodesReady();
      }
    }
  } finally {
    await clients.end();
  }
  progress.print(summaryOf(verdicts));
  return (
    verdicts.length > 0 && !hasFailedRequest && verdicts.every(({ lost, stale }) => lost.length === 0 && stale === 0)
  );
}

function saidOf({ requests, written, lost, stale, pauseMs, slowestMs, failed, failedAt }: StepVerdict): string {
  const refused = [...failed].map(([answer, count]) => `${answer} × ${count}`).join(', ');
  const slow = `writes paused for ${Math.round(pauseMs)} ms, the slowest took ${Math.round(slowestMs)} ms`;
  return `${requests} requests, ${written} writes acknowledged, ${lost.length} lost, ${stale} stale reads; ${slow}; ${refused ? `failed, first at ${failedAt?.toISOString()}: ${refused}` : 'none failed'}`;
}

function summaryOf(verdicts: readonly StepVerdict[]): string {
  const pauses = verdicts.map(({ pauseMs }) => Math.round(pauseMs)).toSorted((a, b) => a - b);
  const sum = (of: (verdict: StepVerdict) => number) => verdicts.reduce((total, verdict) => total + of(verdict), 0);
  const [median, longest] = [pauses[Math.floor(pauses.length / 2)], pauses.at(-1)];
  return `${verdicts.length} steps, ${sum(({ requests }) => requests)} requests, ${sum(({ failed }) => [...failed.values()].reduce((a, b) => a + b, 0))} failed, ${sum(({ written }) => written)} writes acknowledged, ${sum(({ lost }) => lost.length)} lost, ${sum(({ stale }) => stale)} stale reads; write pauses: median ${median} ms, longest ${longest} ms`;
}
