import test from 'ava';
import { type Breakdown, nextRepair, type Surroundings } from '../../../../fleet/repair/next-repair.js';
import type { PartHealth } from '../../../../schemas/fleet/member-health.js';

const working: PartHealth = { isWorking: true, isAnswering: true };
const silent: PartHealth = { isWorking: false, isAnswering: false };
const behind: PartHealth = { isWorking: false, isAnswering: true };
const alone = { areOthersHealthy: false, isStoreElsewhere: false };

function repairOf(name: string, part: PartHealth, breakdown: Partial<Breakdown>, around: Partial<Surroundings> = {}) {
  const parts = { redis: working, nats: working, voter: working, keeper: working, ...around.parts, [name]: part };
  return nextRepair(
    name,
    { failingMs: 0, crashes: 0, restarts: 0, recopies: 0, ...breakdown },
    { isDiskFull: false, areOthersHealthy: true, isStoreElsewhere: true, ...around, parts },
  );
}

test('a server that keeps exiting copies its data again, ever more rarely, and only if the others have it and its disk has room', (t) => {
  for (const name of ['redis', 'voter']) {
    t.is(repairOf(name, silent, { crashes: 3 }), 'recopy');
    t.is(repairOf(name, silent, { crashes: 2 }), undefined);
    t.is(repairOf(name, silent, { crashes: 3 }, alone), undefined);
    t.is(repairOf(name, silent, { crashes: 3 }, { isDiskFull: true }), undefined);
    t.is(repairOf(name, silent, { crashes: 3, recopies: 1 }), undefined);
    t.is(repairOf(name, silent, { crashes: 6, recopies: 1 }), 'recopy');
  }
  t.is(repairOf('nats', silent, { crashes: 3 }), undefined);
});

test('a hung server is restarted, later if its peers may be at fault, and ever more rarely', (t) => {
  t.is(repairOf('nats', silent, { failingMs: 19_000 }), undefined);
  t.is(repairOf('nats', silent, { failingMs: 20_000 }), 'restart');
  t.is(repairOf('nats', silent, { failingMs: 20_000, restarts: 1 }), undefined);
  t.is(repairOf('redis', silent, { failingMs: 20_000 }, alone), undefined);
  t.is(repairOf('redis', silent, { failingMs: 120_000, restarts: 1 }, alone), 'restart');
});

test('a server that is loading or copying its data is left alone', (t) => {
  t.is(repairOf('redis', { ...behind, isCatchingUp: true }, { failingMs: 3_600_000, crashes: 9 }), undefined);
});

test('a Redis that responds keeps its files, and an etcd that stays behind after a restart does not', (t) => {
  t.is(repairOf('redis', behind, { failingMs: 40_000, restarts: 1 }), 'restart');
  t.is(repairOf('voter', behind, { failingMs: 40_000, restarts: 1 }), 'recopy');
  t.is(repairOf('voter', behind, { failingMs: 40_000, restarts: 1, recopies: 1 }), 'restart');
  t.is(repairOf('voter', behind, { failingMs: 80_000, restarts: 2, recopies: 1 }), 'recopy');
  t.is(repairOf('voter', behind, { failingMs: 3_600_000 }, alone), undefined);
});

test('a part is not blamed for one that it depends on', (t) => {
  t.is(repairOf('redis', behind, { failingMs: 60_000 }, { parts: { keeper: silent } }), undefined);
  t.is(repairOf('gateway', silent, { failingMs: 60_000 }, { parts: { redis: behind } }), undefined);
  t.is(repairOf('gateway', silent, { failingMs: 60_000 }), 'restart');
});
