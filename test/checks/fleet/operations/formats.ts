/**
 * Upgrade to a version with a newer storage format: rollback is possible until the upgrade is finished, and unsupported
 * operations are rejected before any change is made.
 */
import assert from 'node:assert/strict';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { release } from '../../../../schemas/release.js';
import { anotherVersion } from '../../../harness/lab/another-version.js';
import { mustRunOn, parseJoinToken, runOn, runVersionOn } from '../../../harness/lab/machine-commands.js';
import { runClient, sees, simulated, type Scenario, write } from '../../../harness/lab/scenario.js';

export const formats: Scenario = async (lab, progress) => {
  const [m1, m2] = lab.machines as [LabMachine, LabMachine];
  const { format } = release;
  const next = anotherVersion({ version: '9.1.0', format: format + 1, formatOldest: format });
  const far = anotherVersion({ version: '9.2.0', format: format + 2, formatOldest: format + 1 });
  const ofNext = async (...words: string[]) => {
    const { code, stdout, stderr } = await progress.step(words.join(' '), () => runVersionOn(next, m1, ...words));
    assert.equal(code, 0, stderr);
    return stdout;
  };
  await mustRunOn(m2, 'join', parseJoinToken(await mustRunOn(m1, 'init', ...simulated)), ...simulated);

  assert.match(
    (await runVersionOn(far, m1, 'upgrade')).stderr,
    /^troupe: no changes were made: .* an intermediate version.*\n$/,
  );
  assert.match(
    (await runVersionOn(next, m1, 'upgrade', 'finish')).stderr,
    /is not supported by host m1, gateway m1: upgrade them/,
  );
  await ofNext('upgrade');
  assert.match(await ofNext('upgrade', 'status'), /host +m1 +9\.1\.0 .*You can roll back/s);
  assert.match(await ofNext('machines'), new RegExp(`m1 .* 9\\.1\\.0 .*\\nm2 .* ${release.version} `));
  await write(m1, 'by-the-next');
  await ofNext('upgrade', 'back');
  assert.match(await runClient(m1, 'get', 'configmaps', '-o', 'name'), /by-the-next/);

  await ofNext('upgrade');
  await ofNext('upgrade', 'finish');
  for (const words of [['upgrade', 'back'], ['upgrade']])
    assert.match((await runOn(m1, ...words)).stderr, /^troupe: no changes were made: .* an earlier backup\n$/);
  await sees(m1, ['m1 control', 'm2 pods']);
  await ofNext('backup', '/var/lib/next.backup');
  assert.match((await runOn(m1, 'restore', '/var/lib/next.backup')).stderr, /run the newer version that wrote it\n$/);
};
