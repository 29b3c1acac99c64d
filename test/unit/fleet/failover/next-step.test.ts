import test from 'ava';
import { failoverTimings, ownerExpiryMs } from '../../../../fleet/failover/failover-timings.js';
import { nextStep, type Observation } from '../../../../fleet/failover/next-step.js';
import type { StoreServerState } from '../../../../fleet/failover/store-server.js';
import type { FleetView, PrimaryTerm } from '../../../../fleet/failover/view.js';

const machines = ['m1', 'm2', 'm3'];
const reign: PrimaryTerm = { kind: 'reign', owner: 'm1', beat: 4, basis: 5, isOpen: true, fenceMs: 0 };
const view: FleetView = { number: 7, members: machines, store: reign };

const aServer = (more: Partial<StoreServerState> = {}): StoreServerState => ({
  role: 'follower',
  stream: 'x',
  followers: [],
  isGuarded: true,
  isOnDisk: true,
  mark: { term: 7, stream: 'x' },
  offset: 100,
  ...more,
});

const aSight = (more: Partial<Observation> = {}): Observation => ({
  me: 'm2',
  machines,
  isServing: false,
  server: aServer({ follows: 'm1' }),
  serverSilentMs: 0,
  apiSilentMs: Number.POSITIVE_INFINITY,
  storeStaleMs: 0,
  apiStaleMs: 0,
  fenceAgeMs: 60_000,
  viewAgeMs: 60_000,
  voterBackMs: 60_000,
  heartbeatAgeMs: 60_000,
  ...more,
});

const master = aServer({ role: 'master', followers: ['m2', 'm3'] });

test('a primary whose data has its term mark sends heartbeats and holds the store address', (t) => {
  const step = nextStep(view, aSight({ me: 'm1', server: master }));
  t.deepEqual(step.holds, ['store']);
  t.deepEqual(step.view?.store, { ...reign, beat: 5 });
});

test('a silent primary is deposed while its address expires, unless the voter has only just returned', (t) => {
  const { suspectMs } = failoverTimings;
  t.is(nextStep(view, aSight({ storeStaleMs: suspectMs - 1 })).view, undefined);
  t.is(nextStep(view, aSight({ storeStaleMs: suspectMs, voterBackMs: 0 })).view, undefined);
  const { number, store } = nextStep(view, aSight({ storeStaleMs: suspectMs })).view!;
  t.is(number, 8);
  const fenceMs = ownerExpiryMs - suspectMs;
  t.deepEqual(store, { kind: 'election', last: 7, basis: 5, deposed: 'm1', fenceMs, answers: {} });
});

test('a new primary takes the address only after the previous primary must have lost it', (t) => {
  const elected: FleetView = { ...view, number: 9, store: { ...reign, fenceMs: 1_300 } };
  const server = { ...master, mark: { term: 9, stream: 'x' } };
  const step = (fenceAgeMs: number) => nextStep(elected, aSight({ me: 'm1', server, heartbeatAgeMs: 0, fenceAgeMs }));
  t.deepEqual([step(1_299).holds, step(1_299).view], [[], undefined]);
  t.deepEqual([step(1_300).holds, step(1_300).view?.store], [['store'], { ...reign, beat: 5 }]);
});

test('a server that was restarted or has different data does not remain primary', (t) => {
  for (const server of [aServer(), aServer({ mark: undefined }), aServer({ role: 'master', mark: undefined })]) {
    const step = nextStep(view, aSight({ me: 'm1', server }));
    t.is(step.view?.store.kind, 'election');
    t.deepEqual(step.holds, []);
  }
});

test('a primary whose server is unresponsive keeps the address briefly, then steps down', (t) => {
  const silent = { me: 'm1', server: undefined, isServing: true };
  t.deepEqual(nextStep(view, aSight({ ...silent, serverSilentMs: failoverTimings.silentMaxMs - 1 })).holds, ['store']);
  const step = nextStep(view, aSight({ ...silent, serverSilentMs: failoverTimings.silentMaxMs }));
  t.is(step.view?.store.kind, 'election');
  t.deepEqual(step.holds, []);
});

test('in an election, a replica detaches from the old primary before it votes', (t) => {
  const election: FleetView = {
    ...view,
    number: 8,
    store: { kind: 'election', last: 7, basis: 5, deposed: 'm1', fenceMs: 0, answers: {} },
  };
  const first = nextStep(election, aSight());
  t.deepEqual([first.action, first.view], [{ kind: 'detach' }, undefined]);
  const { store } = nextStep(election, aSight({ server: aServer() })).view!;
  t.deepEqual(store.kind === 'election' && store.answers, { m2: { term: 7, offset: 100 } });
});

test('the deciding vote ends the election and starts a new term', (t) => {
  const answers = { m3: { term: 7, offset: 90 } };
  const store = { kind: 'election', last: 7, basis: 5, deposed: 'm1', fenceMs: 1_300, answers } as const;
  const step = nextStep({ ...view, number: 8, store }, aSight({ server: aServer() }));
  t.deepEqual(step.view?.store, { kind: 'reign', owner: 'm2', beat: 0, basis: 7, isOpen: false, fenceMs: 1_300 });
  t.is(step.view?.number, 9);
});

test('in a three-member cluster, a replica enables the write guard before it can become primary', (t) => {
  const copy = aServer({ follows: 'm1', isGuarded: false });
  t.deepEqual(nextStep(view, aSight({ server: copy })).action, { kind: 'guard', isOn: true });
  t.is(nextStep({ ...view, members: ['m1', 'm2'] }, aSight({ server: copy })).action, undefined);
});

test('the winner is promoted, opens replication and marks its data before it takes the address', (t) => {
  const elected = (isOpen: boolean): FleetView => ({ ...view, number: 9, store: { ...reign, basis: 7, isOpen } });
  const step = (isOpen: boolean, server: StoreServerState) =>
    nextStep(elected(isOpen), aSight({ me: 'm1', server, heartbeatAgeMs: 0 }));
  t.deepEqual(step(false, aServer()).action, { kind: 'promote' });
  const opening = step(false, master);
  t.true(opening.view?.store.kind === 'reign' && opening.view.store.isOpen);
  const marking = step(true, master);
  t.deepEqual(marking.action, { kind: 'mark', mark: { term: 9, stream: 'x' } });
  t.deepEqual([opening.holds, marking.holds], [[], []]);
  t.deepEqual(step(true, { ...master, mark: { term: 9, stream: 'x' } }).holds, ['store']);
});

test('an old primary that returns becomes a replica of the new one', (t) => {
  const sight = aSight({ me: 'm3', server: master });
  const announced = nextStep({ ...view, number: 9 }, sight);
  t.deepEqual([announced.action, announced.view?.store.copying], [undefined, ['m3']]);
  const step = nextStep(announced.view, sight);
  t.deepEqual([step.action, step.holds], [{ kind: 'follow', master: 'm1' }, []]);
});

test('a third node becomes a member only after the write guard is on, and a removed node is dropped', (t) => {
  const members = (of: readonly string[], isGuarded: boolean, names = machines) =>
    nextStep(
      { ...view, members: of },
      aSight({ me: 'm1', machines: names, server: { ...master, isGuarded }, isServing: true, heartbeatAgeMs: 0 }),
    );
  const growing = members(['m1', 'm2'], false);
  t.deepEqual([growing.action, growing.view], [{ kind: 'guard', isOn: true }, undefined]);
  t.deepEqual(members(['m1', 'm2'], true).view?.members, machines);
  t.deepEqual(members(machines, true, ['m1', 'm2']).view?.members, ['m1', 'm2']);
});

test('with three nodes configured, the write guard is on before the third joins, as hosts require it', (t) => {
  const server = { ...master, followers: ['m2'], isGuarded: false };
  const deedOf = (names: readonly string[]) =>
    nextStep({ ...view, members: ['m1', 'm2'] }, aSight({ me: 'm1', machines: names, server, isServing: true })).action;
  t.deepEqual([deedOf(machines), deedOf(['m1', 'm2'])], [{ kind: 'guard', isOn: true }, undefined]);
});

test('the API address moves to a node with a live gateway once the owner must have lost it', (t) => {
  const api = { owner: 'm1', beat: 3 };
  const asked = (more: Partial<Observation>) => nextStep({ ...view, api }, aSight({ apiSilentMs: 0, ...more }));
  t.is(asked({ apiStaleMs: ownerExpiryMs - 1 }).view, undefined);
  t.is(asked({ apiStaleMs: ownerExpiryMs, apiSilentMs: 1 }).view, undefined);
  const taken = asked({ apiStaleMs: ownerExpiryMs });
  t.deepEqual([taken.view?.api, taken.holds], [{ owner: 'm2', beat: 0 }, ['api']]);
  const gone = asked({ me: 'm1', server: master, apiSilentMs: failoverTimings.apiSilentMaxMs });
  t.deepEqual([gone.view?.api, gone.holds], [undefined, ['store']]);
});

test('the first node bootstraps the view, but never from the data of a cluster whose view was lost', (t) => {
  t.is(nextStep(undefined, aSight({ me: 'm1', server: aServer({ mark: undefined }) })).view?.number, 1);
  t.is(nextStep(undefined, aSight({ me: 'm1', server: aServer() })).view, undefined);
  t.is(nextStep(undefined, aSight({ server: aServer({ mark: undefined }) })).view, undefined);
});

test('a draining node hands over once both replicas have caught up, and does not reclaim an address', (t) => {
  const leaving = { me: 'm1', isLeaving: true, apiSilentMs: 0 };
  const api = { owner: 'm1', beat: 1 };
  t.is(
    nextStep({ ...view, api }, aSight({ ...leaving, server: { ...master, followers: ['m2'] } })).view?.store.kind,
    'reign',
  );
  const { view: next, holds } = nextStep({ ...view, api }, aSight({ ...leaving, server: master }));
  t.is(next?.store.kind, 'election');
  t.deepEqual([next?.api?.owner, holds], ['m1', ['api']], 'its gateway is still serving');
  const silent = { ...leaving, server: master, apiSilentMs: failoverTimings.apiLeavesMs };
  t.is(nextStep({ ...view, api }, aSight(silent)).view?.api, undefined);
  t.is(nextStep(view, aSight({ ...leaving, me: 'm2' })).view, undefined);
});

test('a replica counts as copying until the data of this term is on its disk', (t) => {
  const copying = { ...view, store: { ...reign, copying: ['m2'] } };
  const after = (more: Partial<StoreServerState>) =>
    nextStep(copying, aSight({ server: aServer({ follows: 'm1', ...more }) })).view?.store.copying;
  t.deepEqual(after({}), []);
  t.is(after({ isOnDisk: false }), undefined);
  t.is(after({ offset: undefined }), undefined);
  t.is(after({ mark: { term: 5, stream: 'x' } }), undefined);
});

test('a node that has just started does not follow a primary before it has seen a heartbeat', (t) => {
  const step = nextStep(view, aSight({ server: aServer(), storeStaleMs: 400, voterBackMs: 400 }));
  t.deepEqual([step.action, step.view], [undefined, undefined]);
});
