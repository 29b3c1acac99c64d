import test from 'ava';
import type { SettingsStatus } from '../../../../fleet/settings/settings-client.js';
import { rollOut } from '../../../../fleet/settings/settings-rollout.js';
import type { FleetSettings } from '../../../../schemas/fleet/settings.js';
import { SkippingClock } from '../../../harness/stage/skipping-clock.js';

const before: FleetSettings = { revision: 1, flags: {}, files: {} };
const next: FleetSettings = { revision: 2, changedOn: 'm1', flags: { '--rebalance': [] }, files: {} };

/** `state` is what a machine reports while it has the new settings. */
function cluster(state: (machine: string) => Partial<SettingsStatus>) {
  const pushed: string[] = [];
  const stored = new Map<string, FleetSettings>();
  const done = rollOut(['m1', 'm2', 'm3'], before, next, {
    clock: new SkippingClock(),
    print: () => {},
    push: async (machine, settings) => {
      stored.set(machine, settings);
      pushed.push(`${machine} ${settings.revision}`);
    },
    status: async (machine) => {
      const settings = stored.get(machine)!;
      return { settings, era: 0, knownFlags: [], pending: {}, failed: {}, ...(settings === next && state(machine)) };
    },
  });
  return { done, pushed, stored };
}

test('a process that the change does not affect does not block the rollout', async (t) => {
  const { done, pushed } = cluster(() => ({ pending: { node: 'no Docker' }, failed: { node: 'no Docker' } }));
  await done;
  t.deepEqual(pushed, ['m1 2', 'm2 2', 'm3 2']);
});

test('a process that exits stops the rollout, and updated machines are reverted under a new revision', async (t) => {
  const { done, pushed, stored } = cluster((machine) => (machine === 'm2' ? { failed: { host: 'bad' } } : {}));
  await t.throwsAsync(done, { message: /restored, because the host on m2 did not start: bad/ });
  t.deepEqual(pushed, ['m1 2', 'm2 2', 'm2 3', 'm1 3']);
  t.deepEqual(stored.get('m1')?.flags, {});
});

test('a process that is only slow is not rolled back, and no further machine is restarted', async (t) => {
  const { done, pushed } = cluster(() => ({ pending: { host: 'waiting for Redis' } }));
  await t.throwsAsync(done, { message: /on m1: the host is not ready \(waiting for Redis\)/ });
  t.deepEqual(pushed, ['m1 2']);
});

test('a change that is overwritten by a concurrent one is reported', async (t) => {
  const { done } = cluster((machine) => (machine === 'm2' ? { settings: { ...next, changedOn: 'm3' } } : {}));
  await t.throwsAsync(done, { message: /changed concurrently on m3/ });
});
