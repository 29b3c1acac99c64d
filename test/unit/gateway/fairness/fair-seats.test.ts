import test from 'ava';
import { type SeatDecision, FairSeats } from '../../../../gateway/fairness/fair-seats.js';
import { type LevelLimits, seatLimits } from '../../../../gateway/fairness/seat-limits.js';
import { WAIT_MS_MAX } from '../../../../gateway/fairness/waiting-queues.js';
import { flowControlObjects } from '../../../../schemas/kinds/flow-control/flow-control-objects.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { SeededRandom } from '../../../../simulator/world/seeded-random.js';

class Asker {
  later: 'go' | 'time-out' | undefined;

  constructor(
    readonly level: string,
    readonly flow: string,
    readonly seats = 1,
  ) {}

  onDecided(refusal: 'time-out' | undefined): void {
    this.later = refusal ?? 'go';
  }
}

const queuing = { queues: 8, handSize: 2, queueLengthLimit: 3 };
const aLevel = (name: string, limits: Partial<LevelLimits> = {}): LevelLimits => ({
  name,
  nominal: 4,
  least: 4,
  most: 4,
  widest: 4,
  queuing,
  ...limits,
});

function seatsOf(...levels: readonly LevelLimits[]) {
  const clock = new ManualClock();
  const seats = new FairSeats(clock);
  seats.setLimits(levels);
  return { clock, seats };
}

type Step = readonly [level: string, flow: string, seats: number, answer: SeatDecision];
const cases: readonly (readonly [title: string, levels: readonly LevelLimits[], steps: readonly Step[]])[] = [
  [
    'requests run until all seats are taken',
    [aLevel('a')],
    [
      ['a', 'x', 3, 'go'],
      ['a', 'x', 1, 'go'],
      ['a', 'x', 1, 'wait'],
    ],
  ],
  [
    'a priority level without queues rejects excess requests',
    [aLevel('a', { queuing: undefined })],
    [
      ['a', 'x', 4, 'go'],
      ['a', 'x', 1, 'refuse'],
    ],
  ],
  [
    'requests wait until the queue is full, and are then rejected',
    [aLevel('a', { queuing: { queues: 1, handSize: 1, queueLengthLimit: 2 } })],
    [
      ['a', 'x', 4, 'go'],
      ['a', 'x', 1, 'wait'],
      ['a', 'x', 1, 'wait'],
      ['a', 'x', 1, 'refuse'],
    ],
  ],
  [
    'seats that are not lendable cannot be borrowed',
    [aLevel('a', { most: 9 }), aLevel('b')],
    [
      ['a', 'x', 4, 'go'],
      ['a', 'x', 1, 'wait'],
    ],
  ],
  [
    'lendable seats can be borrowed, and are returned only when released',
    [aLevel('a', { most: 9 }), aLevel('b', { least: 2 })],
    [
      ['a', 'x', 4, 'go'],
      ['a', 'x', 1, 'go'],
      ['a', 'x', 1, 'go'],
      ['a', 'x', 1, 'wait'],
      ['b', 'y', 2, 'go'],
      ['b', 'y', 1, 'wait'],
    ],
  ],
  [
    'wide requests leave some seats for narrow requests, which bypass them',
    [aLevel('a', { nominal: 8, least: 8, most: 8 })],
    [
      ['a', 'x', 4, 'go'],
      ['a', 'x', 4, 'wait'],
      ['a', 'y', 1, 'go'],
      ['a', 'z', 1, 'go'],
      ['a', 'z', 2, 'wait'],
    ],
  ],
  [
    'a priority level cannot exceed its borrowing limit',
    [aLevel('a', { most: 5 }), aLevel('b', { least: 0 })],
    [
      ['a', 'x', 4, 'go'],
      ['a', 'x', 1, 'go'],
      ['a', 'x', 1, 'wait'],
    ],
  ],
];

for (const [title, levels, steps] of cases)
  test(title, (t) => {
    const { seats } = seatsOf(...levels);
    for (const [level, flow, count, answer] of steps) t.is(seats.enter(new Asker(level, flow, count)), answer);
  });

test('a lending level gets its seats back before the borrower gets more', (t) => {
  const { seats } = seatsOf(aLevel('a', { most: 9 }), aLevel('b', { least: 0 }));
  const borrowers = Array.from({ length: 8 }, () => new Asker('a', 'x'));
  for (const one of borrowers) t.is(seats.enter(one), 'go');
  const [more, owner] = [new Asker('a', 'x'), new Asker('b', 'y')];
  t.deepEqual([seats.enter(more), seats.enter(owner)], ['wait', 'wait']);
  seats.release(borrowers[0]!);
  t.deepEqual([more.later, owner.later], [undefined, 'go']);
});

test('a request that has waited for fifteen seconds times out and leaves the queue', (t) => {
  const { seats, clock } = seatsOf(aLevel('a'));
  const first = new Asker('a', 'x', 4);
  seats.enter(first);
  const [late, next] = [new Asker('a', 'x'), new Asker('a', 'x')];
  seats.enter(late);
  clock.jump(WAIT_MS_MAX - 1);
  seats.enter(next);
  t.is(late.later, undefined);
  clock.jump(1);
  t.deepEqual([late.later, next.later], ['time-out', undefined]);
  seats.release(first);
  t.is(next.later, 'go');
  clock.jump(WAIT_MS_MAX);
  t.is(next.later, 'go');
});

test('randomized: a flooding flow delays a request of another flow by only a few requests', (t) => {
  const queuesOfOneFlow = 6;
  for (let seed = 1; seed <= 50; seed++) {
    const random = new SeededRandom(seed);
    const { seats, clock } = seatsOf(aLevel('a', { queuing: { queues: 128, handSize: 6, queueLengthLimit: 50 } }));
    const flood = Array.from({ length: 250 }, () => new Asker('a', `mad-${seed}`));
    const underWay = flood.filter((one) => seats.enter(one) === 'go');
    const calm = new Asker('a', `calm-${seed}`);
    t.is(seats.enter(calm), 'wait');
    let begunBefore = 0;
    while (!calm.later) {
      clock.jump(1 + Math.floor(random.next() * 20));
      seats.release(underWay.shift()!);
      const begun = flood.filter((one) => one.later === 'go');
      for (const one of begun) flood.splice(flood.indexOf(one), 1);
      begunBefore += begun.length;
      underWay.push(...begun);
    }
    t.is(calm.later, 'go');
    t.true(begunBefore <= queuesOfOneFlow, `seed ${seed}: ${begunBefore} requests of the flooding flow ran first`);
  }
});

test('the default priority levels divide 600 seats as reported by kube-apiserver metrics', (t) => {
  const levels = flowControlObjects.filter(({ kind }) => kind === 'PriorityLevelConfiguration');
  const limits = seatLimits(levels as never, 600);
  t.deepEqual(
    limits.map(({ name, nominal, least, widest }) => [name, nominal, least, widest]),
    [
      ['catch-all', 13, 13, 2],
      ['system', 74, 50, 10],
      ['node-high', 98, 73, 10],
      ['leader-election', 25, 25, 4],
      ['workload-high', 98, 49, 10],
      ['workload-low', 245, 24, 10],
      ['global-default', 49, 24, 8],
    ],
  );
});

/** The flows of each level send random requests, one flow far more than the others. Every step is checked. */
test('randomized: seats never exceed their limits, and no runnable request waits forever', (t) => {
  for (let seed = 1; seed <= 60; seed++) {
    const random = new SeededRandom(seed);
    const pick = (below: number) => Math.floor(random.next() * below);
    const all = Array.from({ length: 1 + pick(4) }, (_, i) => {
      const nominal = 1 + pick(8);
      const least = pick(nominal + 1);
      return aLevel(`level-${i}`, { nominal, least, most: nominal + pick(12) });
    });
    const { seats, clock } = seatsOf(...all);
    const total = all.reduce((sum, { nominal }) => sum + nominal, 0);
    const underWay = new Set<Asker>();
    const waiting = new Set<Asker>();
    const settle = () => {
      for (const one of waiting) {
        if (!one.later) continue;
        waiting.delete(one);
        if (one.later === 'go') underWay.add(one);
      }
    };
    const check = () => {
      settle();
      const inUse = (name: string) => [...underWay].reduce((sum, one) => sum + (one.level === name ? one.seats : 0), 0);
      const used = all.map(({ name }) => inUse(name));
      if (used.some((count, i) => count > all[i]!.most)) t.fail(`seed ${seed}: a level exceeds its seat limit`);
      if (used.reduce((sum, count) => sum + count, 0) > total) t.fail(`seed ${seed}: more seats are in use than exist`);
      for (const [i, one] of [...seats.levels()].entries())
        if (one.inUse !== used[i]) t.fail(`seed ${seed}: ${one.inUse} seats are counted, but ${used[i]} are in use`);
    };
    for (let step = 0; step < 400; step++) {
      if (pick(3) > 0) {
        const { name, nominal } = all[pick(all.length)]!;
        const asker = new Asker(name, pick(4) === 0 ? `calm-${pick(3)}` : 'mad', 1 + pick(nominal));
        const answer = seats.enter(asker);
        if (answer === 'go') underWay.add(asker);
        if (answer === 'wait') waiting.add(asker);
      } else if (underWay.size > 0) {
        const one = [...underWay][pick(underWay.size)]!;
        underWay.delete(one);
        seats.release(one);
      }
      clock.jump(pick(20));
      check();
    }
    // Every remaining request must get a seat before it times out.
    for (let left = waiting.size + underWay.size; left > 0 && waiting.size > 0; left--) {
      const [one] = underWay;
      if (!one) break;
      underWay.delete(one);
      seats.release(one);
      check();
    }
    t.is(waiting.size, 0, `seed ${seed}: ${waiting.size} requests still wait after all others finished`);
  }
});
