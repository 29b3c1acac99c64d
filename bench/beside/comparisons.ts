/** The benchmarks that can be compared with another build. */
import { setTimeout as pause } from 'node:timers/promises';
import { unsharedPssKb } from '../../test/harness/cluster/unshared-memory.js';
import { asUser, withWebhook } from './access-loads.js';
import { idlingPods, startingPods } from './docker-pods.js';
import { creating, getting, rollingOut } from './loads.js';
import { ReleasedServer } from './released-server.js';
import { schedulingCost } from './scheduling-cost.js';
import { startCost } from './start-cost.js';
import { watching } from './watch-events.js';

/** Results by name. Lower is better. */
export type Measured = Readonly<Record<string, number>>;

/** One build in one round. Each round starts a new server, because two runs of the same build also differ. */
export interface Session {
  measure(): Promise<Measured>;
  end(): Promise<void>;
}

export interface Comparison {
  /** How many times the builds alternate in a round, so that noise on the machine affects both. */
  readonly turns: number;
  /** Caps the number of rounds of a slow comparison. */
  readonly roundsMax?: number;
  open(root: string): Promise<Session>;
  /** Removes what the rounds shared, after all comparisons have run. Idempotent. */
  close?(): Promise<void>;
}

const settleMs = Number(process.env['BENCH_SETTLE_MS'] ?? 15_000);

/** A comparison that starts a new server for each turn. */
const each = (measure: (root: string) => Promise<Measured>) => async (root: string) => ({
  measure: () => measure(root),
  end: async () => {},
});

export const comparisons: Readonly<Record<string, Comparison>> = {
  creates: { turns: 8, open: creating },
  gets: { turns: 8, open: (root) => getting(root) },
  'watch-events': { turns: 8, open: watching },
  users: { turns: 8, open: asUser },
  webhooks: { turns: 8, open: withWebhook },
  rollout: { turns: 2, open: rollingOut },
  scheduling: { turns: 1, open: each(schedulingCost) },
  start: { turns: 3, open: each(startCost) },
  memory: { turns: 1, open: each(idleMemory) },
  'pod-starts': startingPods,
  'pods-idle': idlingPods,
};

/**
 * Counts the pages of the Node.js executable in full. Otherwise a build that shares the executable with this benchmark
 * would appear smaller.
 */
async function idleMemory(root: string): Promise<Measured> {
  const server = await ReleasedServer.start(root);
  await pause(settleMs);
  const pssMb = (unsharedPssKb([server.serverPid]) * 1_024) / 1e6;
  await server.kill();
  return { 'Idle memory, MB (PSS)': pssMb };
}
