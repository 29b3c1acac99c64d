import { Readable } from 'node:stream';
import test from 'ava';
import { awaitProgram } from '../../../../runtime/programs/await-program.js';
import { ProgramError, type RunOptions, runProgram } from '../../../../runtime/programs/run-program.js';
import { startProgram } from '../../../../runtime/programs/start-program.js';

const shell = (script: string, options?: RunOptions) => runProgram('/bin/sh', ['-c', script], options);
const FOREVER = 'exec sleep 600';

test('a program gets its input, environment and directory, and its arguments as text', async (t) => {
  const options = { input: ['a', 'b'], env: { WORD: 'c' }, cwd: '/' };
  t.is(await runProgram('/bin/sh', ['-c', '/bin/cat; echo "$WORD $PWD $0"', '$(id)'], options), 'abc / $(id)\n');
  t.is(await runProgram('cat', []), '');
});

test('a failure has the command, the exit code and both outputs', async (t) => {
  const script = 'echo out; echo cause >&2; exit 3';
  const error = await t.throwsAsync(shell(script, { input: 'unread'.repeat(1_000_000) }), { instanceOf: ProgramError });
  const message = `Command failed: /bin/sh -c ${script}\ncause\n`;
  t.like(error, { message, code: 3, stdout: 'out\n', stderr: 'cause\n', isTimedOut: false });
});

test('a program that cannot start is an error, also where Node.js throws', async (t) => {
  const missing = runProgram('/missing', [], { input: 'text' });
  await t.throwsAsync(missing, { instanceOf: ProgramError, code: 'ENOENT', message: 'spawn /missing ENOENT' });
  await t.throwsAsync(runProgram('/bin/sh/below', []), { instanceOf: ProgramError, code: 'ENOTDIR' });
});

test('a program is stopped at its deadline, at its output limit, and on an abort', async (t) => {
  t.like(await t.throwsAsync(shell(FOREVER, { deadlineMs: 1 })), { isTimedOut: true, signal: 'SIGTERM' });
  t.like(await t.throwsAsync(shell(FOREVER, { deadlineMs: 1, killSignal: 'SIGKILL' })), { signal: 'SIGKILL' });
  await t.throwsAsync(shell(`echo long; ${FOREVER}`, { outputBytesMax: 4 }), { message: /maxBuffer/ });
  t.is(await shell('echo fit', { outputBytesMax: 4 }), 'fit\n');
  await t.throwsAsync(shell(FOREVER, { signal: AbortSignal.abort() }), { code: 'ABORT_ERR' });
});

test('a program whose input fails is killed before it sees the end of the input', async (t) => {
  function* input(): Iterable<string> {
    yield 'half';
    throw new Error('no more');
  }
  t.like(await t.throwsAsync(runProgram('cat', [], { input: input() })), { message: 'no more', signal: 'SIGTERM' });
});

test('a daemon that keeps the pipes open does not turn a success into a timeout', async (t) => {
  const child = startProgram('/bin/sh', ['-c', 'sleep 600 & read -r _'], { detached: true });
  t.teardown(() => process.kill(-child.pid!, 'SIGKILL'));
  Readable.from('\n').pipe(child.stdin);
  await new Promise((resolve) => child.once('exit', resolve));
  t.like(await awaitProgram(child, { deadlineMs: 1 }), { code: 0, exceeded: undefined });
});

test('only the end of an endless error output is kept', async (t) => {
  const error = await t.throwsAsync(shell('head -c 3000000 /dev/zero >&2; printf end >&2; exit 1'), {
    instanceOf: ProgramError,
  });
  t.deepEqual([error.stderr.length, error.stderr.slice(-3)], [1_024 * 1_024, 'end']);
});
