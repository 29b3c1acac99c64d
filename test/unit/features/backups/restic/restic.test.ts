/** What needs no real restic. test/checks/applications/backups has the real one. */
import { execFileSync, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { fetchRestic, RESTIC, RESTIC_FOR_BACKUPS } from '../../../../../features/backups/restic/find-restic.js';
import { Restic } from '../../../../../features/backups/restic/restic.js';
import { locationOf, validateTarget } from '../../../../../features/backups/restic/target.js';
import { onPath } from '../../../../../server/dependencies/inspect-dependency.js';
import { Progress } from '../../../../../server/process/progress.js';
import { until } from '../../../../harness/deadlines.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';
import { onLinux, skipIf } from '../../../../harness/skip-if.js';

const credentials = { AWS_ACCESS_KEY_ID: 'hidden-id', AWS_SECRET_ACCESS_KEY: 'hidden-key' };
const access = {
  target: 's3:https://s3.example/bucket',
  repository: 'volumes/a',
  password: 'hidden-word',
  credentials,
};

function aDirectory(t: ExecutionContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'troupe-restic-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  return directory;
}

function aScript(t: ExecutionContext, script: string, change: object = {}) {
  const executable = join(aDirectory(t), 'restic');
  writeFileSync(executable, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return { executable, restic: new Restic({ ...access, ...change }, { executable, clock: new ManualClock() }) };
}

test('only three kinds of target are valid, each with its own credentials', (t) => {
  const ssh = { SSH_PRIVATE_KEY: 'k', SSH_KNOWN_HOSTS: 'h' };
  t.is(validateTarget({ target: '/mnt/my disk', credentials: {} }), 'directory');
  for (const target of ['sftp:me@nas:/backups', 'sftp://me@nas:2222//backups'])
    t.is(validateTarget({ target, credentials: ssh }), 'sftp');
  for (const target of ['relative', 'rclone:x', 's3:https://a:b@host/bucket', 's3:https://host', 'sftp:-oX@nas:/a'])
    t.throws(() => validateTarget({ target, credentials }), { message: /target must be/ });
  t.throws(() => validateTarget({ ...access, credentials: {} }), { message: /need the credentials AWS_ACCESS_KEY_ID/ });
  t.throws(() => validateTarget({ ...access, credentials: { ...credentials, LD_PRELOAD: 'x' } }), {
    message: /LD_PRELOAD/,
  });
  t.throws(() => validateTarget({ target: 'sftp:me@nas:/a', credentials: { SSH_PRIVATE_KEY: 'k' } }), {
    message: /SSH_KNOWN_HOSTS/,
  });
  t.throws(() => locationOf({ ...access, repository: 'volumes/../cluster' }));
});

test('secrets are neither in the arguments nor in errors', async (t) => {
  const { restic, executable } = aScript(
    t,
    'echo "$@" > "$0.args"; echo $RESTIC_PASSWORD $AWS_SECRET_ACCESS_KEY >&2; exit 1',
  );
  await t.throwsAsync(restic.ensure(), { message: 'failed to open repository volumes/a: *** ***' });
  t.notRegex(readFileSync(`${executable}.args`, 'utf8'), /hidden/);
});

test('an incomplete snapshot is a failure', async (t) => {
  const { restic } = aScript(t, `echo '{"snapshot_id":"abc"}'; exit 3`);
  await t.throwsAsync(restic.backUpDirectory(tmpdir(), { tag: 't' }), { message: /could not be read/ });
});

test("a snapshot that cannot be deleted is not blamed on the node's disk", async (t) => {
  const { restic } = aScript(t, 'echo "unable to remove snapshot/2eccde16 from the repository" >&2; exit 3');
  await t.throwsAsync(restic.forgetIds(['2eccde16']), {
    message: 'failed to prune repository volumes/a: unable to remove snapshot/2eccde16 from the repository',
  });
});

/** Runs a silent backup that ends once it has been probed three times. The first `refusals` probes are refused. */
async function backUpWhileRefused(t: ExecutionContext, refusals: number): Promise<string> {
  const { executable } = aScript(
    t,
    `touch "$0.probes"
    case "$*" in *'cat config'*)
      echo >> "$0.probes"
      [ $(wc -l < "$0.probes") -le ${refusals} ] || exit 10
      echo 'connection refused' >&2; exit 1;;
    esac
    until [ $(wc -l < "$0.probes") -ge 3 ]; do sleep 0.02; done
    echo '{"snapshot_id":"abc"}'`,
  );
  const clock = new ManualClock();
  let outcome = '';
  void new Restic(access, { executable, clock }).backUpDirectory(tmpdir(), { tag: 't' }).then(
    ({ id }) => (outcome = id),
    ({ message }: Error) => (outcome = message),
  );
  return until(() => clock.advance(1_000).then(() => outcome), Boolean);
}

test('one refused probe of the target does not stop a silent backup, but two in a row do', async (t) => {
  const [afterOne, afterTwo] = await Promise.all([backUpWhileRefused(t, 1), backUpWhileRefused(t, 2)]);
  t.is(afterOne, 'abc');
  t.regex(afterTwo, /the target is unreachable/);
});

test('the lock of a killed prune is removed at once', async (t) => {
  const { restic, executable } = aScript(t, 'echo $2 >> "$0.log"; echo []; [ $2 != prune ] || kill -9 $$');
  await t.throwsAsync(restic.forget(['t']), { message: /killed by signal 9/ });
  t.regex(readFileSync(`${executable}.log`, 'utf8'), /prune\nunlock\n$/);
});

test('restic may retry briefly, but not for minutes', async (t) => {
  const retry = (delay: string) => `echo 'Save(<lock/1>) returned error, retrying after ${delay}: dial tcp' >&2`;
  await aScript(t, `${retry('45.1ms')}; ${retry('12.45s')}`).restic.ensure();
  for (const delay of ['31.5s', '1m2s'])
    await t.throwsAsync(aScript(t, `${retry(delay)}; exec sleep 999`).restic.ensure(), { message: /unreachable/ });
});

test("a volume is not backed up to a directory that lacks the cluster's repository", async (t) => {
  const { restic } = aScript(t, 'true', { target: aDirectory(t), credentials: {} });
  await t.throwsAsync(restic.ensure(), { message: /mount the same disk/ });
});

onLinux('restic dies with its parent', async (t) => {
  const module = new URL('../../../../../features/backups/restic/start-process.js', import.meta.url).href;
  const script = `(await (await import('${module}')).startChild(['sh', '-c', 'echo $$; exec sleep 999'], process.env)).stdout.pipe(process.stdout)`;
  const parent = spawn(process.execPath, ['--input-type=module', '-e', script]);
  const file = `/proc/${Number(String(await once(parent.stdout, 'data')))}/cwd`;
  t.true(existsSync(file));
  parent.kill('SIGKILL');
  await until(async () => !existsSync(file), Boolean);
});

test('restic 0.17 and later may back up, and 0.20 and later may restore', (t) => {
  const versions = ['0.9.6', '0.16.5', '0.17.0', '0.19.1', '0.20.0', '1.0.0'];
  t.deepEqual(
    versions.filter((version) => RESTIC_FOR_BACKUPS.accepts(version)),
    versions.slice(2),
  );
  t.deepEqual(
    versions.filter((version) => RESTIC.accepts(version)),
    ['0.20.0', '1.0.0'],
  );
});

test('a restore never starts an older restic, or one whose version is unknown', async (t) => {
  for (const [printed, message] of [
    [
      'restic 0.19.1',
      /^\S+ is restic 0\.19\.1, .*: run `.*backup fetch-restic`, or put restic 0\.20 or later on the PATH$/,
    ],
    ['something else', /is not restic/],
  ] as const) {
    const { restic, executable } = aScript(t, `echo "$@" >> "$0.log"; echo ${printed}`);
    await t.throwsAsync(restic.restore('abc', aDirectory(t)), { message });
    t.is(readFileSync(`${executable}.log`, 'utf8'), 'version\n');
  }
});

skipIf(onPath('busybox') ? undefined : 'needs BusyBox')(
  'a download is installed only with the pinned checksum',
  async (t) => {
    const archive = execFileSync('busybox', ['bzip2'], { input: '#!/bin/sh\necho restic 0.20.0\n' });
    const server = createServer(({ url = '' }, response) =>
      response.end(/^\/restic_0\.20\.0_\w+\.bz2$/.test(url) ? archive : ''),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.teardown(() => void server.close());
    const env = {
      TROUPE_RESTIC_DIR: aDirectory(t),
      TROUPE_RESTIC_MIRROR: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    };
    const path = join(env.TROUPE_RESTIC_DIR, 'restic');
    await t.throwsAsync(fetchRestic(new Progress(), env), { message: /Troupe has pinned/ });
    t.false(existsSync(path));
    t.deepEqual(await fetchRestic(new Progress(), env, createHash('sha256').update(archive).digest('hex')), {
      path,
      version: '0.20.0',
    });
  },
);
