/** A version with a newer format: the way back is open until the upgrade is finished, and what can't work is refused before anything is touched. */
import assert from 'node:assert/strict';
import type { LabMachine } from '../../tools/lab/lab-machine.js';
import { release } from '../../schemas/release.js';
import { anotherVersion } from '../harness/another-version.js';
import { okIn, tokenIn, typedIn, typedOf } from '../harness/machine-commands.js';
import { ask, sees, simulated, type Story, write } from './scenario.js';

export const formats: Story = async (lab, progress) => {
  const [m1, m2] = lab.machines as [LabMachine, LabMachine];
  const { format } = release;
  const next = anotherVersion({ version: '9.1.0', format: format + 1, formatOldest: format });
  const far = anotherVersion({ version: '9.2.0', format: format + 2, formatOldest: format + 1 });
  const ofNext = async (...words: string[]) => {
    const { code, stdout, stderr } = await progress.step(words.join(' '), () => typedOf(next, m1, ...words));
    assert.equal(code, 0, stderr);
    return stdout;
  };
  await okIn(m2, 'join', tokenIn(await okIn(m1, 'init', ...simulated)), ...simulated);

  assert.match(
    (await typedOf(far, m1, 'upgrade')).stderr,
    /^troupe: no changes were made: .* an intermediate version.*\n$/,
  );
  assert.match(
    (await typedOf(next, m1, 'upgrade', 'finish')).stderr,
    /is not supported by host m1, gateway m1: upgrade them/,
  );
  await ofNext('upgrade');
  assert.match(await ofNext('upgrade', 'status'), /host +m1 +9\.1\.0 .*You can roll back/s);
  assert.match(await ofNext('machines'), new RegExp(`m1 .* 9\\.1\\.0 .*\\nm2 .* ${release.version} `));
  await write(m1, 'by-the-next');
  await ofNext('upgrade', 'back');
  assert.match(await ask(m1, 'get', 'configmaps', '-o', 'name'), /by-the-next/);

  await ofNext('upgrade');
  await ofNext('upgrade', 'finish');
  for (const words of [['upgrade', 'back'], ['upgrade']])
    assert.match((await typedIn(m1, ...words)).stderr, /^troupe: no changes were made: .* an earlier backup\n$/);
  await sees(m1, ['m1 control', 'm2 pods']);
  await ofNext('backup', '/var/lib/next.backup');
  assert.match(
    (await typedIn(m1, 'restore', '/var/lib/next.backup')).stderr,
    /start the newer version that wrote it\n$/,
  );
};
