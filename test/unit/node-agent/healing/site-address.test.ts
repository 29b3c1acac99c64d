import test from 'ava';
import { SiteAddress } from '../../../../node-agent/healing/site-address.js';

test('a node that has failed to assign the address outranks its holder only an hour later', async (t) => {
  const [ip, clock] = ['10.0.0.9', { monotonic: () => 0 }];
  const holder = {
    findObstacle: () => undefined,
    isAssigned: () => false,
    isInUse: async () => false,
    hold: () => Promise.reject(new Error('not permitted')),
  };
  const address = new SiteAddress('a', holder as never, clock as never);
  const neighbors = new Map();
  const update = () => address.update({ ip, neighbors, obstacle: undefined, fitness: 3 });
  await update();
  t.regex(String(address.conditions), /not permitted/);
  const report = { unheard: [], address: { ip, isHeld: true, fitness: 2 } };
  neighbors.set('b', { state: 'alive', unreportedMs: 0, report });
  await update();
  t.is(address.report?.fitness, 0);
  clock.monotonic = () => 3_600_000;
  await update();
  t.is(address.report?.fitness, 3);
});

test('a holder does not leave the address to a less fit node after one failed renewal', async (t) => {
  let nowMs = 0;
  const holder = {
    findObstacle: () => undefined,
    isAssigned: () => true,
    hold: () => (nowMs === 2_000 ? Promise.reject(new Error('timed out')) : Promise.resolve()),
    release: async () => {},
  };
  const address = new SiteAddress('a', holder as never, { monotonic: () => nowMs } as never);
  const ip = '10.0.0.9';
  const report = { unheard: [], address: { ip, isHeld: false, fitness: 2 } };
  const neighbors = new Map([['b', { state: 'alive', unreportedMs: 0, report } as never]]);
  for (; nowMs < 60_000; nowMs += 2_000) await address.update({ ip, neighbors, obstacle: undefined, fitness: 3 });
  t.deepEqual(address.report, { ip, isHeld: true, fitness: 3 });
});

test('an offline holder leaves the address to a neighbor that is online, but not to one that is offline too', async (t) => {
  async function holdsAfterMinutes(isDetached: (nowMs: number) => boolean, fitness = 3): Promise<boolean> {
    let [nowMs, isAssigned] = [0, true];
    const holder = {
      findObstacle: () => undefined,
      isAssigned: () => isAssigned,
      isInUse: async () => false,
      hold: async () => {},
      release: async () => void (isAssigned = false),
    };
    const address = new SiteAddress('a', holder as never, { monotonic: () => nowMs } as never);
    const ip = '10.0.0.9';
    for (; nowMs < 300_000; nowMs += 2_000) {
      const report = { unheard: [], isDetached: isDetached(nowMs), address: { ip, isHeld: false, fitness } };
      const neighbors = new Map([['b', { state: 'alive', unreportedMs: 0, report } as never]]);
      await address.update({ ip, neighbors, obstacle: undefined, fitness: 3, isOffline: true });
    }
    return isAssigned;
  }
  t.false(await holdsAfterMinutes(() => false));
  t.true(await holdsAfterMinutes(() => false, 2), 'the neighbor has no ingress proxy');
  t.true(await holdsAfterMinutes((nowMs) => nowMs >= 140_000), 'the neighbor notices the outage late');
  t.true(await holdsAfterMinutes((nowMs) => nowMs < 200_000 || nowMs > 220_000), 'the neighbor restarts');
});

/** Returns for how many of 600 seconds the first holder has the address, and for how many no node has it. */
async function holdBeside(
  neighbor: object,
  { isUnknown = true, takesIt = false },
): Promise<[own: number, free: number]> {
  let owner: string | undefined = 'a';
  let [nowMs, own, free] = [0, 0, 0];
  const holder = {
    findObstacle: () => undefined,
    isAssigned: () => owner === 'a',
    isInUse: async () => owner === 'b',
    hold: async () => void (owner = 'a'),
    release: async () => void (owner = undefined),
  };
  const address = new SiteAddress('a', holder as never, { monotonic: () => nowMs } as never);
  const neighbors = new Map([['b', { state: 'lost', unreportedMs: 60_000, ...neighbor } as never]]);
  for (; nowMs < 600_000; nowMs += 2_000) {
    await address.update({ ip: '10.0.0.9', neighbors, obstacle: undefined, fitness: 3, isOffline: true, isUnknown });
    if (owner === 'a') own += 2;
    if (owner === undefined) free += 2;
    if (takesIt && nowMs >= 4_000) owner ??= 'b';
  }
  return [own, free];
}

test('a holder that the control plane has lost leaves the address to a member', async (t) => {
  t.deepEqual(await holdBeside({ ignoresRequests: true }, { takesIt: true }), [0, 6]);
});

test('a holder that the control plane has lost takes the address back if no member wants it', async (t) => {
  t.deepEqual(await holdBeside({ ignoresRequests: true }, {}), [576, 24]);
});

test('a holder offers the address neither to a dead neighbor, nor to one that knows it, nor as a member', async (t) => {
  const report = { unheard: [], isDetached: true, address: { ip: '10.0.0.9', isHeld: false, fitness: 3 } };
  t.deepEqual(await holdBeside({}, {}), [600, 0]);
  t.deepEqual(await holdBeside({ state: 'alive', unreportedMs: 0, report }, {}), [600, 0]);
  t.deepEqual(await holdBeside({ ignoresRequests: true }, { isUnknown: false }), [600, 0]);
});

test('a holder that has missed a rollout leaves the address to the offline neighbor that runs it', async (t) => {
  let nowMs = 0;
  const holder = {
    findObstacle: () => undefined,
    isAssigned: () => true,
    hold: async () => {},
    release: async () => {},
  };
  const address = new SiteAddress('a', holder as never, { monotonic: () => nowMs } as never);
  const ip = '10.0.0.9';
  const report = { unheard: [], isDetached: true, address: { ip, isHeld: false, fitness: 3 } };
  const neighbors = new Map([['b', { state: 'alive', unreportedMs: 0, report } as never]]);
  for (; nowMs < 40_000; nowMs += 2_000)
    await address.update({ ip, neighbors, obstacle: undefined, fitness: 3, newerNodes: ['b'] });
  t.is(address.report, undefined);
});
