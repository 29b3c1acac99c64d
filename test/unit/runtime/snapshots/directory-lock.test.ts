import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { lockDirectory } from '../../../../runtime/snapshots/directory-lock.js';

const module = JSON.stringify(new URL('../../../../runtime/snapshots/directory-lock.js', import.meta.url).href);

function newDirectory(t: ExecutionContext): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-lock-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  return directory;
}

async function startHolder(t: ExecutionContext, directory: string) {
  const program = `
    import { lockDirectory } from ${module};
    globalThis.lock = await lockDirectory(${JSON.stringify(directory)});
    console.log('locked');
    process.stdin.resume();
  `;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', program]);
  t.teardown(() => void child.kill('SIGKILL'));
  await once(child.stdout, 'data');
  return child;
}

const [F_OFD_SETLK, F_WRLCK, EAGAIN] = [37, 1, 11];

/** Locks the directory as release cc81587 does. `status` is 0 or fcntl's errno. */
function lockAsReleased(directory: string) {
  const file = openSync(path.join(directory, 'lock'), 'a');
  const script = `my $lock = pack("s x30", ${F_WRLCK}); exit(fcntl(STDIN, ${F_OFD_SETLK}, $lock) ? 0 : $! + 0)`;
  const { status } = spawnSync('perl', ['-e', script], { stdio: [file, 'ignore', 'ignore'] });
  return { status, release: () => closeSync(file) };
}

test('other processes cannot lock a directory until its holder is killed', async (t) => {
  const directory = newDirectory(t);
  const holder = await startHolder(t, directory);
  await t.throwsAsync(lockDirectory(directory), { message: new RegExp(`another process \\(${holder.pid}\\)`) });
  holder.kill('SIGKILL');
  await once(holder, 'exit');
  (await lockDirectory(directory)).release();
});

test('a second attempt by the same process fails and leaves the first lock in place', async (t) => {
  const directory = newDirectory(t);
  const first = await lockDirectory(directory);
  await t.throwsAsync(lockDirectory(directory), { message: /is in use/ });
  const other = lockAsReleased(directory);
  t.is(other.status, EAGAIN);
  other.release();
  first.release();
  t.notThrows(() => first.release());
});

test('a lock held by an earlier release is respected until it is dropped', async (t) => {
  const directory = newDirectory(t);
  const released = lockAsReleased(directory);
  t.is(released.status, 0);
  await t.throwsAsync(lockDirectory(directory), { message: /is in use/ });
  released.release();
  (await lockDirectory(directory)).release();
});
