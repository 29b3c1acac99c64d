import test from 'ava';
import { OwnFaults } from '../../../chaos/own-faults.js';
import type { ClusterFault, FaultStatus, OutageFault } from '../../../schemas/chaos/faults-api.js';
import type { ActiveFault, BusFault } from '../../../schemas/messages/chaos.js';
import type { ActivePartFault } from '../../../schemas/messages/supervisor.js';
import { ManualClock } from '../../harness/stage/manual-clock.js';

const cutOff: OutageFault = { kind: 'outage', action: 'cut-off', what: 'node', select: '*', forMs: 10_000 };
const drop: BusFault = { effect: 'drop', subject: 'heads', rate: 1, delayMs: 0, forMs: 10_000 };
const activeDrop: ActiveFault = { ...drop, leftMs: 1, struck: 0 };
const activeCut = (name: string): ActivePartFault => ({
  action: 'cut-off',
  kind: 'node',
  name,
  forMs: 10_000,
  leftMs: 1,
});

function aStatus(outages: readonly ActivePartFault[], faults: readonly ActiveFault[]): FaultStatus {
  return { supervisor: { parts: [], faults: outages }, processes: [{ role: 'host', name: 'h1', pid: 1, faults }] };
}

/** A run that has cut off n1 and drops messages, for 10 s each. */
async function startRun() {
  const clock = new ManualClock();
  const cluster = { status: aStatus([activeCut('n1')], [activeDrop]), clears: 0 };
  const admin = { status: async () => cluster.status, clear: async () => [String(++cluster.clears)] };
  const endedEarly: ClusterFault[] = [];
  const faults = new OwnFaults(admin, clock, (fault) => endedEarly.push(fault));
  await faults.inject(cutOff, async () => ({ target: 'node', name: 'n1', messages: [] }));
  await faults.inject({ kind: 'bus', fault: drop }, async () => ({ target: 'bus', name: 'heads', messages: [] }));
  async function pass(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      await clock.advance(1_000);
      await new Promise(setImmediate);
    }
  }
  return { cluster, endedEarly, faults, pass };
}

test('faults that someone ends early are reported once', async (t) => {
  const { cluster, endedEarly, faults, pass } = await startRun();
  await pass(2);
  t.deepEqual(endedEarly, []);
  cluster.status = aStatus([], []);
  await pass(3);
  t.deepEqual(endedEarly, [cutOff, { kind: 'bus', fault: drop }]);
  t.is(faults.leftMs, 0);
});

test("faults that expire are neither reported nor cleared, so others' faults stay", async (t) => {
  const { cluster, endedEarly, faults, pass } = await startRun();
  await pass(9);
  cluster.status = aStatus([activeCut('n2')], []);
  await pass(3);
  await faults.end();
  t.deepEqual([endedEarly, cluster.clears], [[], 0]);
});

test('a run ends its active faults only if the cluster has no others', async (t) => {
  const { cluster, endedEarly, faults } = await startRun();
  const own = cluster.status;
  const withOthers = [
    aStatus([activeCut('n1'), activeCut('n2')], [activeDrop]),
    aStatus([activeCut('n1')], [activeDrop, activeDrop]),
  ];
  for (const status of withOthers) {
    cluster.status = status;
    await t.throwsAsync(faults.end(), { message: /did not inject/ });
  }
  t.deepEqual([cluster.clears, faults.leftMs], [0, 10_000]);
  cluster.status = own;
  await faults.end();
  t.deepEqual([cluster.clears, faults.leftMs, endedEarly], [1, 0, []]);
});
