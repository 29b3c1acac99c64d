import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { writeUpgradeState } from '../../../../fleet/rollout/upgrade-state.js';
import { assertKeepsRollout } from '../../../../fleet/upgrade/upgrade.js';
import { InstalledVersions } from '../../../../fleet/versions/installed-versions.js';

test('an older command does not undo a rollout, but can still downgrade a machine that had none', (t) => {
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-upgrade-'));
  t.teardown(() => rmSync(data, { recursive: true }));
  mkdirSync(path.join(data, 'programs'));
  const versions = new InstalledVersions(data);
  versions.select('99.0.0-abc');
  t.notThrows(() => assertKeepsRollout(data));
  writeUpgradeState(data, { id: 1, offeredMs: 1, trials: 1 });
  t.throws(() => assertKeepsRollout(data), { message: /a rollout has upgraded the machine to 99.0.0-abc/ });
  versions.select('0.1.0-abc');
  t.notThrows(() => assertKeepsRollout(data));
});
