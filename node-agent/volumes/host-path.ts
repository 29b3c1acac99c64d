/** Checks and creates the paths of hostPath volumes. */
import { chmod, open, stat } from 'node:fs/promises';
import type { Stats } from 'node:fs';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import type { Volume } from '../../schemas/meta/object.js';
import { VolumeError } from './pod-volumes.js';

export type HostPath = NonNullable<Volume['hostPath']>;

const CHECKS: Readonly<Record<string, { is: (present: Stats) => boolean; noun: string }>> = {
  Directory: { is: (present) => present.isDirectory(), noun: 'a directory' },
  DirectoryOrCreate: { is: (present) => present.isDirectory(), noun: 'a directory' },
  File: { is: (present) => present.isFile(), noun: 'a file' },
  FileOrCreate: { is: (present) => present.isFile(), noun: 'a file' },
  Socket: { is: (present) => present.isSocket(), noun: 'a socket file' },
  CharDevice: { is: (present) => present.isCharacterDevice(), noun: 'a character device' },
  BlockDevice: { is: (present) => present.isBlockDevice(), noun: 'a block device' },
};

async function makeDirectory(path: string): Promise<void> {
  try {
    ensureDirectory(path);
  } catch (error) {
    throw new VolumeError(`hostPath type check failed: ${(error as Error).message}`);
  }
  await chmod(path, 0o755);
}

async function makeFile(path: string): Promise<void> {
  const file = await open(path, 'a', 0o644).catch((error: NodeJS.ErrnoException) => {
    throw new VolumeError(`hostPath type check failed: ${error.message}`);
  });
  await file.close();
}

/** Returns undefined only if the path does not exist. Other errors, such as denied access, throw. */
async function found(path: string): Promise<Stats | undefined> {
  return stat(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined;
    throw new VolumeError(`hostPath type check failed: ${error.message}`);
  });
}

/**
 * Verifies that the path matches its `type`. A missing path is created for the `…OrCreate` types, and also for the
 * empty type, because a mount needs a source. It is not created if `project`, the directory of the Compose project that
 * it belongs to, is gone too: a database would start empty, while its data is wherever the project has moved.
 */
export async function prepareHostPath({ path, type = '' }: HostPath, project?: string): Promise<void> {
  const present = await found(path);
  const check = CHECKS[type];
  if (!present) {
    if (project !== undefined && !(await found(project)))
      throw new VolumeError(
        `the project ${project}, which has the bind mount ${path}, is gone: move it back, or deploy the stack from its new place with --project-name`,
      );
    if (type === '' || type === 'DirectoryOrCreate') return makeDirectory(path);
    if (type === 'FileOrCreate') return makeFile(path);
    throw new VolumeError(`hostPath type check failed: ${path} is not ${check?.noun ?? type}`);
  }
  if (type !== '' && !check) throw new VolumeError(`unknown hostPath type ${type}`);
  if (check && !check.is(present)) throw new VolumeError(`hostPath type check failed: ${path} is not ${check.noun}`);
}
