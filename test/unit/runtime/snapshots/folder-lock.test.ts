import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { lockFolder } from '../../../../runtime/snapshots/folder-lock.js';

const module = JSON.stringify(new URL('../../../../runtime/snapshots/folder-lock.js', import.meta.url).href);
/** Older versions lock by SQLite, as today's does without a Perl that can. */
const ways = { Perl: '/usr/bin/perl', 'no Perl': '/nowhere/perl', 'a Perl that fails': '/bin/false' };

function aFolder(t: ExecutionContext): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-lock-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  return folder;
}

async function aHolder(t: ExecutionContext, folder: string, perl: string) {
  const program = `
    import { lockFolder } from ${module};
    globalThis.lock = await lockFolder(${JSON.stringify(folder)}, ${JSON.stringify(perl)});
    console.log(process.moduleLoadList.includes('NativeModule sqlite'));
    process.stdin.resume();
  `;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', program]);
  t.teardown(() => void child.kill('SIGKILL'));
  const [said] = await once(child.stdout, 'data');
  return { child, usesSqlite: String(said).includes('true') };
}

for (const [first, firstPerl] of Object.entries(ways)) {
  test(`a folder that a process with ${first} has locked is refused to all others until it is killed`, async (t) => {
    const folder = aFolder(t);
    const { child, usesSqlite } = await aHolder(t, folder, firstPerl);
    t.is(usesSqlite, first !== 'Perl');
    for (const perl of Object.values(ways))
      await t.throwsAsync(lockFolder(folder, perl), { message: new RegExp(`another process \\(${child.pid}\\)`) });
    child.kill('SIGKILL');
    await once(child, 'exit');
    for (const perl of Object.values(ways)) (await lockFolder(folder, perl)).release();
  });
}

test('a lock that the same process is refused leaves the first one in force', async (t) => {
  const folder = aFolder(t);
  const first = await lockFolder(folder);
  for (const perl of [...Object.values(ways), ways.Perl])
    await t.throwsAsync(lockFolder(folder, perl), { message: /is in use/ });
  first.release();
});
