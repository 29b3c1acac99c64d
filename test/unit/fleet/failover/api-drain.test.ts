/** The API's virtual IP stays on a node until its stopping gateway has closed all connections. */
import test from 'ava';
import { hasOpenConnection } from '../../../../fleet/failover/api-probe.js';
import { type FailoverDependencies, FailoverManager } from '../../../../fleet/failover/failover-manager.js';
import type { FleetView } from '../../../../fleet/failover/view.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { ManualClock, settle } from '../../../harness/stage/manual-clock.js';

test('only connections that a process holds at the virtual IP count as open', (t) => {
  const table = (local: string, state: string) =>
    `  sl  local_address\n  12: ${local} FE00FA0A:C350 ${state} 0:0 0:0\n`;
  const isOpen = (local: string, state: string) => hasOpenConnection(table(local, state), '10.250.0.101', 6443);
  const states = ['01', '08', '05', '06', '0A'].map((state) => isOpen('6500FA0A:192B', state));
  t.deepEqual(states, [true, true, false, false, false]);
  t.deepEqual([isOpen('0100FA0A:192B', '01'), isOpen('6500FA0A:18EB', '01')], [false, false]);
});

test('the owner keeps the virtual IP while its gateway drains, however long that takes', async (t) => {
  const clock = new ManualClock();
  const store = { kind: 'election', last: 1, basis: 1, deposed: 'm2', fenceMs: 0, answers: {} } as const;
  let view: FleetView = { number: 2, members: ['m1', 'm2', 'm3'], store, api: { owner: 'm1', beat: 0 } };
  let isDraining = true;
  const manager = new FailoverManager({
    me: 'm1',
    machines: () => view.members,
    isLeaving: () => true,
    register: { read: async () => ({ view }), swap: async (_: unknown, next: FleetView) => Boolean((view = next)) },
    server: { observe: () => Promise.reject(new Error('Redis is down')) },
    addresses: { renew: async () => true, release: async () => {} },
    isApiAlive: () => false,
    isApiDraining: () => isDraining,
    clock,
    logger: silentLogger,
  } as unknown as FailoverDependencies);
  void manager.run();
  const ownerAfter = async (ms: number) => {
    for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += 100) await clock.advance(100).then(settle);
    return view.api?.owner;
  };
  t.is(await ownerAfter(10_000), 'm1');
  isDraining = false;
  t.is(await ownerAfter(1_000), undefined);
});
