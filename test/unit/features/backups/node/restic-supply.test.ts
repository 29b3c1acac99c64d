import test from 'ava';
import { ResticSupply } from '../../../../../features/backups/node/restic-supply.js';
import type { FoundProgram } from '../../../../../server/dependencies/find-program.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

const OLD = { path: '/old', version: '0.18.1' };
const NEW = { path: '/new', version: '0.20.0' };

test('a node that may not download backs up with its old restic, but does not restore with it', async (t) => {
  const supply = new ResticSupply({ find: async () => OLD }, new ManualClock());
  t.is(await supply.provide(false), '/old');
  t.true(supply.isOutdated);
  await t.throwsAsync(supply.provide(true), { message: /^\/old is restic 0\.18\.1, .*backup fetch-restic/ });
});

test('a failed download is repeated for each restore, and for backups once an hour', async (t) => {
  const clock = new ManualClock();
  let [installed, attempts] = [OLD, 0];
  async function fetch(): Promise<FoundProgram> {
    if (++attempts < 3) throw new Error('no network');
    installed = NEW;
    return installed;
  }
  const supply = new ResticSupply({ find: async () => installed, fetch }, clock);
  t.deepEqual([await supply.provide(false), await supply.provide(false), attempts], ['/old', '/old', 1]);
  await t.throwsAsync(supply.provide(true), { message: /0\.18\.1.*\(no network\)$/ });
  await clock.advance(3_600_000);
  t.deepEqual(await Promise.all([supply.provide(false), supply.provide(true)]), ['/new', '/new']);
  t.deepEqual([attempts, supply.isOutdated], [3, false]);
});
