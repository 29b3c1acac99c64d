import test from 'ava';
import { WORKING } from '../../../../fleet/health/probe.js';
import { MemberRepairer } from '../../../../fleet/repair/member-repairer.js';
import type { Clock } from '../../../../runtime/process/clock.js';

const SILENT = { isWorking: false, isAnswering: false, reason: 'does not respond' };

/** NATS hangs at every observation. Resolves with the times of its first three restarts, in seconds. */
async function restartTimes(worksBetween: boolean): Promise<number[]> {
  let nowMs = 0;
  const clock: Clock = {
    now: () => nowMs,
    monotonic: () => nowMs,
    after(ms, fn) {
      nowMs += ms;
      queueMicrotask(fn);
      return { cancel() {} };
    },
  };
  const stop = new AbortController();
  const times: number[] = [];
  const repairer = new MemberRepairer({
    measure: async () => ({
      machine: 'm1',
      parts: { redis: WORKING, nats: SILENT },
      routes: [],
      freeDiskBytes: 2 ** 40,
      timeMs: nowMs,
    }),
    lastWorkedMs: () => (worksBetween && times.length > 0 ? times.at(-1)! * 1_000 + 1 : Number.NEGATIVE_INFINITY),
    askPeers: async () => ({ areOthersHealthy: true, isStoreElsewhere: true }),
    exitsOf: () => 0,
    trimLog: async () => false,
    async repair() {
      if (times.push(nowMs / 1_000) === 3) stop.abort();
    },
    clock,
    print() {},
  });
  await repairer.run(stop.signal);
  return times;
}

test('a part that never works is restarted ever more rarely', async (t) => {
  t.deepEqual(await restartTimes(false), [24, 66, 147]);
});

test('a part that a peer saw working after a restart is repaired as promptly as the first time', async (t) => {
  t.deepEqual(await restartTimes(true), [24, 48, 72]);
});
