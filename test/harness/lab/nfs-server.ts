/** Runs the kernel's NFS server. It changes machine-wide files, so use it only in a virtual machine. */
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { promisify } from 'node:util';

const run = promisify(execFile);

/**
 * NFS versions before 4 need additional daemons. After a start, clients wait for the grace period, which defaults to 90
 * s.
 */
const SETTINGS = `[nfsd]
vers2=n
vers3=n
threads=4
grace-time=10
lease-time=10
`;

/**
 * Exports a directory as `127.0.0.1:/` in this process's network namespace. The kernel cannot export the virtual
 * machine's overlay file system.
 */
export async function startNfsServer(folder: string): Promise<{ stop(): Promise<unknown> }> {
  mkdirSync(folder, { recursive: true });
  await run('modprobe', ['nfsd']);
  await run('mount', ['-t', 'tmpfs', '-o', 'mode=0777', 'shared', folder]);
  await run('mount', ['-t', 'nfsd', 'nfsd', '/proc/fs/nfsd']);
  writeFileSync('/etc/exports', `${folder} *(rw,fsid=0,no_root_squash,no_subtree_check,insecure)\n`);
  writeFileSync('/etc/nfs.conf', SETTINGS);
  await run('exportfs', ['-a']);
  await run('rpc.mountd', []);
  await run('rpc.nfsd', []);
  return { stop: () => run('rpc.nfsd', ['0']) };
}

/** Counts the machine's NFS mounts. */
export const nfsMounts = (): number =>
  readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .filter((line) => / - nfs4? /.test(line)).length;
