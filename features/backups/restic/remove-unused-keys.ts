/**
 * Undoes an interrupted `restic init`, which writes a key and then the config file. restic can neither use nor create a
 * repository that has only the key, and has no command to delete it.
 */
import { readdir, rm } from 'node:fs/promises';
import { join, relative } from 'node:path';
import type { RepositoryAccess } from '../../../schemas/messages/backup-jobs.js';
import { runSftp } from './run-sftp.js';
import { s3Files } from './s3-files.js';
import { locationOf, validateTarget } from './target.js';

/** Paths are relative to the repository. */
interface RepositoryFiles {
  list(): Promise<readonly string[]>;
  remove(path: string): Promise<unknown>;
}

const TIMEOUT_MS = 30_000;

/** Changes nothing if the repository has any other file: its key may be the only way to read that. */
export async function removeUnusedKeys(access: RepositoryAccess): Promise<void> {
  const open = { directory: localFiles, s3: s3Files, sftp: sftpFiles }[validateTarget(access)];
  const files = open(access, AbortSignal.timeout(TIMEOUT_MS));
  const paths = await files.list();
  if (!paths.every((path) => /^(keys\/|config-(tmp|restic-temp)-)[\w-]+$/.test(path))) return;
  for (const path of paths) await files.remove(path);
}

function localFiles(access: RepositoryAccess): RepositoryFiles {
  const root = locationOf(access);
  return {
    list: async () =>
      (await readdir(root, { recursive: true, withFileTypes: true }))
        .filter((entry) => !entry.isDirectory())
        .map(({ parentPath, name }) => relative(root, join(parentPath, name))),
    remove: (path) => rm(join(root, path)),
  };
}

function sftpFiles(access: RepositoryAccess, signal: AbortSignal): RepositoryFiles {
  const run = (...commands: string[]): Promise<string[]> => runSftp(access, signal, commands);
  const directories = ['keys', 'index', 'snapshots'];
  return {
    // `data` has 256 directories, and nothing that a snapshot needs unless the others have files.
    list: async () =>
      (await run('ls -1', ...directories.map((name) => `ls -1 ${name}`))).filter(
        (path) => ![...directories, 'data', 'locks'].includes(path),
      ),
    remove: (path) => run(`rm ${path}`),
  };
}
