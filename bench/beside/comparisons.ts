/** The benchmarks that can be compared with another build. */
import { setTimeout as pause } from 'node:timers/promises';
import { unsharedPssKb } from '../../test/harness/unshared-memory.js';
import { asUser, withWebhook } from './access-loads.js';
import { idlingPods, startingPods } from './docker-pods.js';
import { creating, getting, rollingOut } from './loads.js';
import { ReleasedServer } from './released-server.js';
import { schedulingCost } from './scheduling-cost.js';
import { startCost } from './start-cost.js';

/** Figures by name; less is better. */
export type Measured = Readonly<Record<string, number>>;

/** One build in one round. Each round has a new server, since two lives of the same build differ as well. */
export interface Session {
  measure(): Promise<Measured>;
  end(): Promise<void>;
}

export interface Comparison {
  /** How often the builds take turns in a round: what disturbs the machine shall hit both. */
  readonly turns: number;
  /** Where rounds are long. */
  readonly roundsMax?: number;
  open(root: string): Promise<Session>;
  /** Removes what its rounds have shared, after all parts. Repeatable. */
  close?(): Promise<void>;
}

const settleMs = Number(process.env['BENCH_SETTLE_MS'] ?? 15_000);

/** A part that has a server of its own for each turn. */
const each = (measure: (root: string) => Promise<Measured>) => async (root: string) => ({
  measure: () => measure(root),
  end: async () => {},
});

export const comparisons: Readonly<Record<string, Comparison>> = {
  creates: { turns: 8, open: creating },
  gets: { turns: 8, open: (root) => getting(root) },
  users: { turns: 8, open: asUser },
  webhooks: { turns: 8, open: withWebhook },
  rollout: { turns: 2, open: rollingOut },
  scheduling: { turns: 1, open: each(schedulingCost) },
  start: { turns: 3, open: each(startCost) },
  memory: { turns: 1, open: each(idleMemory) },
  'pod-starts': startingPods,
  'pods-idle': idlingPods,
};

/** Node's own pages count whole: a build that runs on the same file as this benchmark would seem smaller otherwise. */
async function idleMemory(root: string): Promise<Measured> {
  const server = await ReleasedServer.start(root);
  await pause(settleMs);
  const pssMb = (unsharedPssKb([server.serverPid]) * 1_024) / 1e6;
  await server.kill();
  return { 'Idle memory, MB (PSS)': pssMb };
}
