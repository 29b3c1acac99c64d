/** Provides the programs of the backup checks. They are fetched first, because the tests have no network. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import path from 'node:path';
import { findExecutable } from '../../runtime/programs/find-executable.js';
import { machineSuite, unpackPackage } from '../debian-package.js';
import { unpackServer } from './test-servers.js';
import { Progress } from '../../server/process/progress.js';

const build = path.resolve(import.meta.dirname, '..', '..');

export function fromCondaForge(program: string, release: string): string {
  const prefix = path.join(build, `conda-${program}`);
  const file = path.join(prefix, 'bin', program);
  if (!existsSync(file)) execFileSync('micromamba', ['create', '-qy', '-p', prefix, '-c', 'conda-forge', release]);
  return file;
}

/** Each returns the executable. */
export const BACKUP_PROGRAMS = {
  /** The one that release 0.3.0 pinned, which Troupe no longer restores with. */
  'old-restic': (): string => fromCondaForge('restic', 'restic=0.18.1'),
  weed: (): string => findExecutable('weed') ?? fromCondaForge('weed', 'seaweedfs=4.18'),
  async etcd(): Promise<string> {
    const found = await unpackServer('etcd', path.join(build, 'etcd'), new Progress(), 'etcd-server');
    if (found.kind === 'absent') throw new Error(found.reason);
    return found.binary;
  },
  async sshd(): Promise<string> {
    const name = 'openssh-server';
    const [directory, file] = [path.join(build, name), path.join(build, name, 'usr/sbin/sshd')];
    mkdirSync(directory, { recursive: true });
    if (!existsSync(file)) await unpackPackage(directory, { name, suite: machineSuite()!, withDependencies: true });
    return file;
  },
};
