/** The real restic with each kind of target, and its failures. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { downloadVolume } from '../../../../features/backups/node/download-volume.js';
import type { JobContext } from '../../../../features/backups/node/job-context.js';
import { findRepositories } from '../../../../features/backups/restic/find-repositories.js';
import { accessTo } from '../../../../features/backups/restic/repository-access.js';
import { Restic } from '../../../../features/backups/restic/restic.js';
import type { ResticOptions } from '../../../../features/backups/restic/run-restic.js';
import { s3Files } from '../../../../features/backups/restic/s3-files.js';
import { readClusterHistory, writeRecord } from '../../../../features/backups/target/cluster-repository.js';
import { performRootTask } from '../../../../node-agent/root-work/root-tasks.js';
import { ForegroundClock } from '../../../../runtime/process/clock.js';
import type { RepositoryAccess } from '../../../../schemas/messages/backup-jobs.js';
import { skipIf } from '../../../harness/skip-if.js';
import { provideRestic, whyNoBackupCheck } from '../../../harness/programs/backup-programs.js';
import { S3Server } from '../../../harness/programs/s3-server.js';
import { startSftpServer } from './sftp-server.js';

const check = skipIf(whyNoBackupCheck, test.serial);
const executable = whyNoBackupCheck ? '' : await provideRestic();
const clock = new ForegroundClock();
const tag = 'tag';
const open = (access: RepositoryAccess, options?: Partial<ResticOptions>) =>
  new Restic(access, { executable, clock, ...options });

const FILES = `mkdir -m 750 data; cd data; head -c 3M /dev/urandom > a; ln a hard; ln -s /etc link; truncate -s 64M sparse
  mkdir -m 2700 empty; mkfifo pipe; chown 70:71 . a`;
const LISTING = `find . -printf '%p %y %m %U:%G %n %l\\n' | sort; cksum a sparse`;

async function aTarget(t: ExecutionContext, kind: string = 'a directory') {
  const directory = mkdtempSync(join(tmpdir(), 'troupe-targets-'));
  t.teardown(() => performRootTask({ kind: 'remove', path: directory }));
  const sh = (script: string): string => execFileSync('sh', ['-ec', script], { cwd: directory, encoding: 'utf8' });
  sh(FILES);
  const s3 = kind === 'S3' ? await S3Server.start() : undefined;
  const sftp = kind === 'SFTP' ? await startSftpServer(directory) : undefined;
  t.teardown(() => (s3 ?? sftp)?.stop());
  const { target = join(directory, 'target'), credentials = {} } = s3 ?? sftp ?? {};
  const access = accessTo({ target, credentials, recoveryKey: 'key' }, 'cluster');
  const list = (name: string): string => sh(`cd ${name}; ${LISTING}`);
  return { directory, data: join(directory, 'data'), sh, list, s3, sftp, access, restic: open(access) };
}

/** The error must be one line with the cause and a fix. */
async function fails(t: ExecutionContext, work: Promise<unknown>, cause: RegExp): Promise<void> {
  const { message } = await t.throwsAsync(work, { message: cause });
  t.regex(message, /^failed to [^\n]+$/);
  t.true(message.includes('; '));
  t.log(message);
}

for (const kind of ['a directory', 'S3', 'SFTP'])
  check(`files return unchanged from ${kind}, although the repository's creation was interrupted`, async (t) => {
    const { directory, data, sh, list, restic, access, s3 } = await aTarget(t, kind);
    const bucket = s3 && s3Files(access, new AbortController().signal);
    const removeConfig = async () =>
      bucket ? bucket.remove('config') : rmSync(join(directory, 'target/cluster/config'));
    t.is(await restic.id(), undefined);
    await restic.ensure();
    await removeConfig();
    await restic.ensure();
    await restic.backUpDirectory(data, { tag: 'expired' });
    const { id } = await restic.backUpDirectory(data, { tag, time: '2026-01-02T03:04:05Z' });
    await restic.forget(['expired']);
    t.deepEqual(await restic.snapshots(), [
      { id, tags: [tag], paths: [data], time: '2026-01-02T03:04:05Z', bytes: 70 * 2 ** 20 },
    ]);
    sh('mkdir -p out/data; echo stale | tee out/data/a out/data/extra out/data/sparse');
    await restic.restore(id, join(directory, 'out'));
    t.is(list('out/data'), list('data'));
    await fails(t, open({ ...access, password: 'other' }).ensure(), /wrong password/);

    await removeConfig();
    await fails(t, restic.ensure(), /damaged/);
    t.regex(bucket ? (await bucket.list()).join() : sh('find target'), /keys\/\w/, 'a key that opens data stays');
  });

for (const kind of ['a directory', 'S3', 'SFTP'])
  check(`the volumes' repositories and a takeover are found in ${kind} without any catalog`, async (t) => {
    const { restic, access } = await aTarget(t, kind);
    const target = { ...access, recoveryKey: 'key' };
    await restic.ensure();
    t.deepEqual(await findRepositories(target, []), []);
    const repositories = ['volumes/blog/db/1', 'volumes/shop/db/1', 'volumes/shop/db-2/2'];
    for (const name of [...repositories, 'volumes/shop/NO_CLAIM/3']) await open(accessTo(target, name)).ensure();
    t.deepEqual(await findRepositories(target, []), repositories.toSorted());
    t.deepEqual(await findRepositories(target, ['shop', 'db']), ['volumes/shop/db/1']);
    for (const scope of [['other'], ['*'], ['..']]) t.deepEqual(await findRepositories(target, scope), []);
    const newest = { position: { term: 2, sequence: 0 }, tag, installation: 'second', time: '2026-01-02T03:04:05Z' };
    await writeRecord(restic, 'takeover', newest, 'text');
    t.deepEqual(await readClusterHistory(restic, 'id'), { snapshots: [], newest, move: undefined });
  });

check('promise 6: plain restic restores a volume with the recovery key alone', async (t) => {
  const { data, sh, list, restic, access } = await aTarget(t);
  await restic.ensure();
  const volume = open(accessTo({ ...access, recoveryKey: 'key' }, 'volumes/shop/db/1'));
  await volume.ensure();
  await volume.backUpDirectory(data, { tag });
  sh(`export RESTIC_PASSWORD=$(printf %s volumes/shop/db/1 | openssl dgst -sha256 -hmac key -r | cut -c1-64)
    ${executable} --no-cache -r target/volumes/shop/db/1 restore latest --target out`);
  t.is(list('out/data'), list('data'));
});

check('a second restore follows changes of hard links and of file types', async (t) => {
  const { directory, data, sh, list, restic } = await aTarget(t);
  await restic.ensure();
  for (const change of [
    'ln -sfn ../../target link',
    'rm -r hard link empty; cp -p a hard; ln sparse empty; mkdir link',
    'ln -f a hard',
    ':',
  ]) {
    sh(`cd data; ${change}`);
    await restic.restore((await restic.backUpDirectory(data, { tag })).id, join(directory, 'out'));
    t.is(list('out/data'), list('data'));
  }
});

check('a failed stream and a full disk store nothing, and the next backup succeeds', async (t) => {
  const { data, sh, restic } = await aTarget(t);
  sh('mkdir target; mount -t tmpfs -o size=1m small target');
  await restic.ensure();
  async function* failing(): AsyncIterable<Buffer> {
    yield Buffer.alloc(2e6);
    throw new Error('the dump failed');
  }
  await t.throwsAsync(restic.backUpStream('dump', failing(), { tag }), { message: 'the dump failed' });
  await fails(t, restic.backUpDirectory(data, { tag }), /the disk is full/);
  t.deepEqual(await restic.snapshots(), []);
  sh('mount -o remount,size=20m target');
  await restic.backUpDirectory(data, { tag });
  await restic.check({ readsData: true });
});

check('a changed or missing file of a repository is reported as damage', async (t) => {
  const { directory, data, sh, restic } = await aTarget(t);
  await restic.ensure();
  const { id } = await restic.backUpDirectory(data, { tag });
  const pack = sh('find target -size +1M').trim();
  for (const damage of [
    `echo damage | dd of=${pack} bs=1 seek=99999 conv=notrunc status=none`,
    `rm ${pack}`,
    'rm target/*/index/*',
  ]) {
    sh(damage);
    await fails(t, restic.restore(id, join(directory, 'out')), /the repository is damaged/);
    await fails(t, restic.check({ readsData: true }), /the repository is damaged/);
  }
});

check('an SFTP server with another host key is refused', async (t) => {
  const { access, sftp, restic } = await aTarget(t, 'SFTP');
  const credentials = { ...access.credentials, SSH_KNOWN_HOSTS: sftp!.otherKnownHosts };
  await fails(t, open({ ...access, credentials }).ensure(), /not trusted/);
  sftp!.stop();
  await fails(t, restic.ensure(), /unreachable/);
});

check('wrong credentials, a dead bucket and a silent bucket each give one error', async (t) => {
  const [dead, silent] = await Promise.all([aTarget(t, 'S3'), aTarget(t, 'S3')]);
  const credentials = { ...dead.access.credentials, AWS_SECRET_ACCESS_KEY: 'mistyped' };
  await fails(t, open({ ...dead.access, credentials }).ensure(), /refused the credentials/);
  await dead.s3!.kill();
  silent.s3!.freeze();
  await Promise.all([dead, silent].map(({ restic }) => fails(t, restic.ensure(), /unreachable/)));
});

check('a download takes sparse files and dumps, but no symbolic link and not too much space', async (t) => {
  const { directory, data, sh, list, restic, access } = await aTarget(t);
  sh('mkdir disk; mount -t tmpfs -o size=20m small disk');
  await restic.ensure();
  const root = join(directory, 'disk');
  const download = async (path: string, name: string, least = '10%'): Promise<string> => {
    const context = {
      agent: {
        nodeName: 'n',
        clock,
        runtime: { info: async () => ({}) },
        options: { evictionHard: { 'nodefs.available': least } },
      },
      signal: new AbortController().signal,
      disk: () => ({ root, asRoot: performRootTask }),
      openRestic: async (_: RepositoryAccess, options: Partial<ResticOptions>) => open(access, options),
    } as unknown as JobContext;
    return downloadVolume({ id: (await restic.backUpDirectory(path, { tag })).id, access }, name, context);
  };
  await t.throwsAsync(download(join(data, 'link'), 'x'), { message: /is not a volume/ });
  await t.throwsAsync(download(data, 'x', '90%'), { message: /too full/ });
  t.deepEqual(readdirSync(root), []);
  t.is(list(join(root, await download(data, 'x'))), list('data'));
  t.deepEqual(readdirSync(join(root, await download(join(data, 'a'), 'dump'))), ['a']);
  await t.throwsAsync(download(data, 'x', '90%'), { message: /too full/ });
  t.false(existsSync(join(root, 'x')));
});
