/** As on macOS: the engine's machine has another name, and sees neither the user's files nor their loopback address. */
import assert from 'node:assert/strict';
import { mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { noUpstream } from '../../../../harness/cluster/troupe-process.js';
import type { PlatformContext } from '../../../../harness/platforms/platform.js';
import { startUserMachine, type User } from '../../../../harness/platforms/user-machine.js';
import { provideRestic } from '../../../../harness/programs/backup-programs.js';
import { S3Server } from '../../../../harness/programs/s3-server.js';
import { startSftpServer } from '../sftp-server.js';
import { Shop } from './shop.js';

const RECOVERY = ['--recovery-file', 'recovery'];
const homeOf = (user: User): string => dirname(user.dataDirectory);

export async function checkNodeInContainer(context: PlatformContext): Promise<void> {
  const { user, root, docker, userNetwork } = await startUserMachine(context, 'desktop');
  for (const home of [user, root].map(homeOf)) {
    mkdirSync(`${home}/bin`);
    symlinkSync(await provideRestic(), `${home}/bin/restic`);
  }
  const { progress } = context;
  const recover = async (
    kind: string,
    owner: User,
    target: readonly string[],
    more?: (shop: Shop) => Promise<void>,
  ) => {
    const shop = new Shop(owner.kubectl, (...args) => owner.troupe(...args));
    await progress.step(`${kind}: troupe up`, () => owner.troupe('up', '--detach', ...noUpstream));
    await progress.step(`${kind}: two backups`, () => shop.fillAndBackUp([...target, ...RECOVERY]));
    await progress.step(`${kind}: volume restore`, () => shop.restoreVolume());
    await owner.troupe('down', '--purge', '--yes');
    assert.deepEqual((await docker.listVolumes()).Volumes ?? [], []);
    await progress.step(`${kind}: disaster recovery`, () => owner.troupe('restore', ...RECOVERY));
    await shop.assertIntact();
    await more?.(shop);
    await owner.troupe('down', '--purge', '--yes');
    rmSync(`${homeOf(owner)}/recovery`);
  };

  const directory = `${homeOf(user)}/target`;
  await recover('directory', user, [directory], async (shop) => {
    await progress.step('directory: backups continue, and fail without the target', async () => {
      await user.troupe('backup', 'resume');
      await user.troupe('backup', 'now');
      await user.troupe('backup', 'verify');
      renameSync(directory, `${directory}-away`);
      await assert.rejects(user.troupe('backup', 'now'), /not mounted/);
      renameSync(`${directory}-away`, directory);
    });
    await progress.step("directory: a recovery keeps the newer data in the engine's volume", async () => {
      await shop.exec('echo newer > order');
      await user.troupe('down');
      rmSync(user.dataDirectory, { recursive: true });
      await user.troupe('restore', ...RECOVERY);
      assert.equal((await shop.exec('cat order')).trim(), 'newer');
    });
  });

  const s3 = await S3Server.start({ entering: userNetwork });
  context.teardown(() => s3.stop());
  writeFileSync(`${homeOf(user)}/s3.env`, s3.envFile);
  await recover('S3', user, [s3.target, '--env-file', 's3.env']);
  await s3.kill();

  // ssh refuses to run for a user without an entry in /etc/passwd.
  const server = `${homeOf(root)}/sftp`;
  mkdirSync(server);
  const sftp = await startSftpServer(server, userNetwork);
  context.teardown(sftp.stop);
  writeFileSync(`${server}/known`, sftp.credentials.SSH_KNOWN_HOSTS);
  await recover('SFTP', root, [sftp.target, '--ssh-key', `${server}/user`, '--ssh-known-hosts', `${server}/known`]);
}
