/** A session that measures the cost of delivering a watch event, including its share of the create that causes it. */
import { setTimeout as pause } from 'node:timers/promises';
import { Subprocess } from '../harness/subprocess.js';
import { pathOf } from '../load/bodies.js';
import type { CreateResult, CreateRun } from '../load/create-load.js';
import type { WatchMessage } from '../load/watch-load.js';
import type { Session } from './comparisons.js';
import { costUnit } from './cost.js';
import { done, perUnit, stopServerAndLoad } from './loads.js';
import { ReleasedServer } from './released-server.js';

const WATCHERS = 100;
/** The server closes a watch that falls behind, so each batch is received before the next is created. */
const BATCH = 32;
const WARM_UP_BATCHES = 80;
const MEASURED_BATCHES = 10;
const REGISTRATION_MS = 1_000;

export async function watching(root: string): Promise<Session> {
  const server = await ReleasedServer.start(root);
  const { target } = server;
  const [creates, watchers] = [Subprocess.start('load/create-load'), Subprocess.start('load/watch-load')];
  const path = `${pathOf.configmap}?watch=1&sendInitialEvents=false&resourceVersionMatch=NotOlderThan`;
  await watchers.ask({ do: 'open', target, protocol: 'h2', watchers: WATCHERS, path } satisfies WatchMessage);
  await pause(REGISTRATION_MS);
  let created = 0;
  const deliver = async (batches: number): Promise<number> => {
    const before = created;
    for (let batch = 0; batch < batches; batch++) {
      const run: CreateRun = { target, kind: 'configmap', inFlight: BATCH, warmUpCount: BATCH, measuredMs: 0 };
      const { all, failed } = await creates.ask<CreateResult>(run);
      created += done(all, failed);
      await watchers.ask({ do: 'receive', eventsEach: created } satisfies WatchMessage);
    }
    return (created - before) * WATCHERS;
  };
  await deliver(WARM_UP_BATCHES);
  return {
    measure: async () => ({ [`watch event, ${costUnit}`]: await perUnit(server, () => deliver(MEASURED_BATCHES)) }),
    async end() {
      await watchers.stop();
      await stopServerAndLoad(server, creates);
    },
  };
}
