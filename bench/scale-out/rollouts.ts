/**
 * Pods per second, from creating one Deployment in each namespace until all pods are ready, while each host has a CPU
 * quota. Each number of hosts gets a new cluster and an unmeasured rollout of the same size. Pods are never deleted.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { Deployment } from '../../schemas/meta/object.js';
import { deployment } from '../benchmarks/rollout.js';
import { cpuMs } from '../harness/process-facts.js';
import type { Figure } from '../harness/report.js';
import { H2Connection } from '../load/h2-connection.js';
import { answerOf, post, remove } from '../load/request.js';
import { type Round, runConfined } from './confined-rounds.js';
import { GrowingCluster } from './growing-cluster.js';
import { rounds, Series, sizes } from './series.js';

export const ROLLOUT_VARIANTS = ['rollouts', 'rollouts-with-services', 'rollouts-in-one-namespace'] as const;
export type RolloutVariant = (typeof ROLLOUT_VARIANTS)[number];

const DEPLOYMENTS = 100;
const REPLICAS = Math.ceil(Number(process.env['BENCH_PODS'] ?? 5_000) / DEPLOYMENTS);
const PODS = DEPLOYMENTS * REPLICAS;
const PODS_PER_NODE = 100;
const POLL_MS = 500;
const ROLLOUT_MAX_MS = 1_200_000;

export async function rollouts(variant: RolloutVariant, say: (text: string) => void): Promise<readonly Figure[]> {
  const series = new Series(say);
  for (const size of sizes) {
    const cluster = await GrowingCluster.start(Math.ceil((PODS * (rounds + 1)) / PODS_PER_NODE));
    const connection = await H2Connection.open(cluster.targets[0]!);
    try {
      await cluster.growTo(size, 1);
      const teams = new Teams(connection, variant);
      await teams.create();
      say(`${variant} with ${size} of the hosts: warming up`);
      await teams.prepare();
      await teams.rollOut();
      await cluster.untilEventsWritten();
      await series.measure(`Pods made ready in ${variant} with ${size} of the hosts`, () => measure(cluster, teams));
    } finally {
      connection.close();
      await cluster.stop();
    }
  }
  return series.figures;
}

/** A busy host postpones Events or drops them, so the costs are counted when none is left to write. */
async function measure(cluster: GrowingCluster, teams: Teams): Promise<Round> {
  const count = async () => ({
    events: await cluster.commitsOfEvents(),
    bytes: (await cluster.counters()).bytes,
    cpuMs: cluster.hosts.reduce((sum, { pid }) => sum + cpuMs(pid), 0),
  });
  await teams.prepare();
  const before = await count();
  const round = await runConfined(cluster, 'hosts', () => teams.rollOut());
  const ready = await count();
  await cluster.untilEventsWritten();
  const after = await count();
  const perUnit = {
    'Events until ready': (ready.events - before.events) / PODS,
    'Events in all': (after.events - before.events) / PODS,
    'ms in all hosts': (after.cpuMs - before.cpuMs) / PODS,
    'kB on the bus': (after.bytes - before.bytes) / PODS / 1_000,
  };
  return { ...round, perUnit };
}

class Teams {
  readonly #namespaces: readonly string[];
  #round = 0;

  constructor(
    private readonly connection: H2Connection,
    private readonly variant: RolloutVariant,
  ) {
    this.#namespaces = Array.from(
      { length: DEPLOYMENTS },
      (_, i) => `team-${variant === 'rollouts-in-one-namespace' ? 0 : i}`,
    );
  }

  async create(): Promise<void> {
    for (const name of new Set(this.#namespaces))
      await post(this.connection, '/api/v1/namespaces', { metadata: { name } });
    if (this.variant !== 'rollouts-with-services') return;
    await post(this.connection, '/api/v1/namespaces', { metadata: { name: 'deleted' } });
    await remove(this.connection, '/api/v1/namespaces/deleted');
  }

  /** Creates what selects the pods of the next rollout. */
  async prepare(): Promise<void> {
    this.#round++;
    if (this.variant !== 'rollouts-with-services') return;
    await this.#createInEach('api/v1', 'services', (name) => ({
      metadata: { name },
      spec: { selector: { app: name }, ports: [{ port: 80 }] },
    }));
    await this.#createInEach('apis/networking.k8s.io/v1', 'networkpolicies', (name) => {
      const podSelector = { matchLabels: { app: name } };
      return { metadata: { name }, spec: { podSelector, ingress: [{ from: [{ podSelector }] }] } };
    });
  }

  /** Resolves with the number of new pods, once they are ready. */
  async rollOut(): Promise<number> {
    await this.#createInEach('apis/apps/v1', 'deployments', (name) => deployment(name, REPLICAS));
    for (const endMs = performance.now() + ROLLOUT_MAX_MS; performance.now() < endMs; await pause(POLL_MS)) {
      const { items } = (await answerOf(this.connection, '/apis/apps/v1/deployments')) as {
        items: readonly Deployment[];
      };
      if (items.every(({ spec, status }) => status?.readyReplicas === spec.replicas)) return PODS;
    }
    throw new Error(`the rollout did not finish within ${ROLLOUT_MAX_MS / 60_000} minutes; set a higher BENCH_QUOTA`);
  }

  async #createInEach(api: string, plural: string, build: (name: string) => object): Promise<void> {
    await Promise.all(
      this.#namespaces.map((namespace, i) =>
        post(this.connection, `/${api}/namespaces/${namespace}/${plural}`, build(`web-${this.#round}-${i}`)),
      ),
    );
  }
}
