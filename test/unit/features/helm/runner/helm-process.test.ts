import { tmpdir } from 'node:os';
import test from 'ava';
import { type HelmInvocation, runHelmProcess } from '../../../../../features/helm/runner/helm-process.js';
import { openLmdb } from '../../../../contract/lmdb-stage.js';
import { onLinux } from '../../../../harness/skip-if.js';

const run = (script: string, options: Partial<HelmInvocation> = {}) =>
  runHelmProcess({
    executable: '/bin/sh',
    args: ['-c', script],
    directory: tmpdir(),
    environment: { KUBECONFIG: 'kubeconfig' },
    deadlineMs: 600_000,
    reason: 'UpgradeFailed',
    signal: new AbortController().signal,
    ...options,
  });
const failing = (message: string) => run(`echo 'level=WARN msg=noise' >&2; echo 'Error: ${message}' >&2; exit 1`);

test("Helm gets none of the process's environment", async (t) => {
  process.env['TROUPE_PRIVATE'] = 'private';
  t.is(String(await run('echo "$TROUPE_PRIVATE,$HOME,$PATH"')), `,${tmpdir()},${tmpdir()}\n`);
});

onLinux('Helm inherits no descriptor of the store (needs /proc)', async (t) => {
  t.teardown((await openLmdb({})).end);
  t.notRegex(String(await run('/bin/ls -l /proc/self/fd/')), /data\.mdb/);
});

test('a lost API is an interruption, and an unavailable webhook is a failure', async (t) => {
  const reasonOf = (message: string) => failing(message).catch(({ reason }) => reason);
  t.like(await t.throwsAsync(failing('a hook failed')), { reason: 'UpgradeFailed', message: 'a hook failed' });
  t.is(await reasonOf('Get "https://api/version": connect: connection refused'), 'Interrupted');
  t.is(await reasonOf('failed calling webhook "a": connect: connection refused'), 'UpgradeFailed');
});

test('a Helm that is killed, stopped, too slow or missing is reported', async (t) => {
  const forever = 'exec /bin/sleep 600';
  t.like(await t.throwsAsync(run('kill -9 $$')), { reason: 'Interrupted' });
  t.like(await t.throwsAsync(run(forever, { signal: AbortSignal.abort() })), { reason: 'Interrupted' });
  t.like(await t.throwsAsync(run(forever, { deadlineMs: 1 })), { reason: 'LimitExceeded' });
  await t.throwsAsync(run('', { executable: '/missing/helm' }), { message: /cannot run \/missing\/helm/ });
});
