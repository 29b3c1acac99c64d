import test from 'ava';
import { PartFaults } from '../../../../fleet/distributed/part-faults.js';
import type { PartSpec } from '../../../../fleet/distributed/part-specs.js';
import { Parts } from '../../../../fleet/distributed/parts.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import type { PartFault, PartKind } from '../../../../schemas/messages/supervisor.js';
import type { PartEvents } from '../../../../server/distributed/part-events.js';
import { fc } from '../../../harness/fast-check.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const START_MS = 500;
const KINDS: Record<string, PartKind> = {
  nats: 'nats',
  'host-1': 'host',
  'node-1': 'node',
  'node-2': 'node',
  'node-3': 'node',
};
const SITES = new Map([
  ['node-2', 'shop'],
  ['node-3', 'shop'],
]);

/** A supervisor whose processes start and die in virtual time. */
class Supervised {
  readonly clock = new ManualClock();
  readonly alive: string[] = [];
  readonly crashes = new Map<string, () => void>();
  readonly failing = new Set<string>();
  cuts: readonly (readonly string[])[] = [];
  readonly parts = new Parts({
    starter: { start: (spec, events) => this.#start(spec.name, events), writeFiles: () => {} },
    clock: this.clock,
    logger: silentLogger,
    progress: { print: () => {} },
    onChange: () => {},
  });
  readonly faults = new PartFaults({
    parts: this.parts,
    powerOff: async (node) => {
      if (this.failing.has(node)) throw new Error('the engine is away');
    },
    setCuts: async (cuts) => void (this.cuts = cuts),
    readSites: async () => SITES,
    clock: this.clock,
    logger: silentLogger,
    onChange: () => {},
  });

  async start() {
    await this.parts.run(
      Object.entries(KINDS).map(([name, kind]): PartSpec => ({ name, kind, command: name, args: [], files: {} })),
    );
    await this.clock.advance(START_MS);
    return this;
  }

  stateOf(name: string) {
    return this.parts.reports.find((part) => part.name === name)!.state;
  }

  #start(name: string, { onLine, onReady }: PartEvents) {
    const exited = Promise.withResolvers<string>();
    let isAlive = true;
    const exit = () => {
      if (isAlive) this.alive.splice(this.alive.indexOf(name), 1);
      isAlive = false;
      exited.resolve('SIGKILL');
    };
    this.alive.push(name);
    this.crashes.set(name, exit);
    this.clock.after(START_MS, () => {
      if (!isAlive) return;
      if (!this.failing.has(name)) return onReady();
      onLine('troupe: a file is missing');
      exit();
    });
    return { pid: 1, exited: exited.promise, kill: exit, reload: async () => {} };
  }
}

const forMs = fc.integer({ min: 1, max: 20_000 });
const node = fc.constantFrom('node-1', 'node-2', 'node-3');
const part = fc.constantFrom(...Object.keys(KINDS));
const anyStep = fc.oneof(
  part.map((name) => ({ action: 'kill', kind: KINDS[name], name })),
  fc.record({ action: fc.constantFrom('power-off', 'cut-off'), kind: fc.constant('node'), name: node, forMs }),
  forMs.map((ms) => ({ action: 'cut-off', kind: 'site', name: 'shop', forMs: ms })),
  part.map((name) => ({ action: 'crash', name })),
  fc.constant({ action: 'calm', name: '' }),
);

test('under any faults, a part runs at most once, its state is true, and every fault ends by itself', async (t) => {
  const property = fc.asyncProperty(fc.array(fc.tuple(anyStep, fc.nat(4_000)), { maxLength: 15 }), async (steps) => {
    const cluster = await new Supervised().start();
    const { faults, clock, alive } = cluster;
    for (const [step, pauseMs] of steps) {
      if (step.action === 'crash') cluster.crashes.get(step.name)!();
      else if (step.action === 'calm') await faults.calm();
      else await faults.inject(step as PartFault).catch((error) => t.is(error.code, 409));
      await clock.advance(pauseMs);
      t.is(new Set(alive).size, alive.length);
      for (const name of Object.keys(KINDS))
        if (cluster.stateOf(name) === 'running') t.true(alive.includes(name), name);
      for (const { action, name } of faults.active) if (action === 'power-off') t.false(alive.includes(name), name);
      t.is(cluster.cuts.length, faults.active.length);
    }
    await clock.advance(60_000);
    t.deepEqual([faults.active, cluster.cuts], [[], []]);
    t.deepEqual(alive.toSorted(), Object.keys(KINDS).toSorted());
    t.true(cluster.parts.reports.every(({ state }) => state === 'running'));
  });
  await fc.assert(property, { numRuns: 60 });
});

test("a site's cut has the nodes that its label selects, and unknown targets are refused", async (t) => {
  const cluster = await new Supervised().start();
  const cut = { action: 'cut-off', kind: 'site', name: 'shop', forMs: 1_000 } as const;
  await cluster.faults.inject(cut);
  t.deepEqual(cluster.cuts, [['node-2', 'node-3']]);
  await t.throwsAsync(cluster.faults.inject(cut), { message: /already has a fault/ });
  await t.throwsAsync(cluster.faults.inject({ ...cut, name: 'depot' }), { message: 'no node is in the site depot' });
  await t.throwsAsync(cluster.faults.inject({ action: 'kill', kind: 'host', name: 'node-1' }), {
    message: /has no host node-1/,
  });
});

test('a power-off that fails is reported, and the node starts again', async (t) => {
  const cluster = await new Supervised().start();
  cluster.failing.add('node-1');
  const fault = { action: 'power-off', kind: 'node', name: 'node-1', forMs: 60_000 } as const;
  await t.throwsAsync(cluster.faults.inject(fault), { message: /the engine is away/ });
  cluster.failing.clear();
  await cluster.clock.advance(START_MS);
  t.deepEqual([cluster.faults.active, cluster.stateOf('node-1')], [[], 'running']);
});

test('a part that keeps failing ends the wait with its own error', async (t) => {
  const cluster = new Supervised();
  cluster.failing.add('host-1');
  await cluster.start();
  const waiting = t.throwsAsync(cluster.parts.untilRunning(Object.keys(KINDS)), {
    message: 'host-1 did not start: a file is missing',
  });
  await cluster.clock.advance(10_000);
  await waiting;
});
