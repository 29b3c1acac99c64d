/** Debian's OpenSSH server on the loopback address, with keys of its own. It serves only SFTP. Needs root. */
import { execFileSync, spawn } from 'node:child_process';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { BACKUP_PROGRAMS } from '../../../../tools/test-runner/test-backup-programs.js';
import { freePort } from '../../../harness/cluster/nats-server.js';

/** The target is `directory/target`. `entering` is a command prefix that does not fork. */
export async function startSftpServer(directory: string, entering: readonly string[] = []) {
  const unpacked = path.resolve(await BACKUP_PROGRAMS.sshd(), '../../..');
  const find = (pattern: string): string[] => globSync(path.join(unpacked, pattern));
  const read = (name: string): string => readFileSync(path.join(directory, name), 'utf8');
  for (const name of ['host', 'user'])
    execFileSync('ssh-keygen', ['-qt', 'ed25519', '-N', '', '-f', name], { cwd: directory });
  const port = await freePort();
  const settings = [
    `ListenAddress 127.0.0.1:${port}`,
    `HostKey ${directory}/host`,
    `AuthorizedKeysFile ${directory}/user.pub`,
    'AuthenticationMethods publickey',
    'StrictModes no',
    'DisableForwarding yes',
    'Subsystem sftp internal-sftp',
    'ForceCommand internal-sftp',
    ...find('usr/lib/openssh/sshd-{session,auth}').map((file) => `${path.basename(file).replace('-', '')}Path ${file}`),
  ];
  writeFileSync(path.join(directory, 'config'), `${settings.join('\n')}\n`);
  // The server needs a user and a directory, which exist only in its mount namespace.
  writeFileSync(path.join(directory, 'passwd'), 'root:*:0:0::/:/bin/sh\nsshd:*:65534:65534::/:/bin/false\n');
  const script =
    'mount -t tmpfs -o mode=755 run /run && mkdir /run/sshd && mount --bind passwd /etc/passwd && LD_LIBRARY_PATH=$1 exec "$0" -Def "$PWD/config"';
  const words = ['sh', '-c', script, ...find('usr/sbin/sshd'), find('usr/lib/*-linux-gnu*').join(':')];
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', ...entering, 'unshare', '--mount', ...words], {
    cwd: directory,
  });
  let log = '';
  await new Promise<void>((resolve, reject) => {
    child.once('close', () => reject(new Error(`sshd exited: ${log}`)));
    child.stderr.on('data', (chunk: Buffer) => (log += chunk.toString()).includes('Server listening') && resolve());
  });
  return {
    target: `sftp://root@127.0.0.1:${port}/${directory}/target`,
    credentials: { SSH_PRIVATE_KEY: read('user'), SSH_KNOWN_HOSTS: `[127.0.0.1]:${port} ${read('host.pub')}` },
    otherKnownHosts: `[127.0.0.1]:${port} ${read('user.pub')}`,
    stop: (): void => void child.kill(),
  };
}
