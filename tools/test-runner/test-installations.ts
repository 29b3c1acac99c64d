/**
 * Installs Troupe as users do: globally, in a project, and from a git URL. This runs before the tests, whose network
 * namespace cannot reach a registry.
 */
import { execFile } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Progress } from '../../server/process/progress.js';

const run = promisify(execFile);

const theirTest = 'test/integration/installation.test';

/**
 * Returns the environment that names the installations' directory, which is deleted at exit. Does nothing unless
 * `files` includes the installation test. An npm error is passed to that test, which then fails.
 */
export async function installForTests(
  files: readonly string[],
  root: string,
  progress: Progress,
): Promise<NodeJS.ProcessEnv> {
  const named = files.filter((file) => file.endsWith('.js'));
  if (named.length > 0 && !named.some((file) => file.includes(theirTest))) return {};
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-installed-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  try {
    await progress.step('Installing Troupe as its users do', () => installInto(folder, root));
    return { TROUPE_TEST_INSTALLED: folder };
  } catch (error) {
    const { stderr, message } = error as { stderr?: string; message: string };
    return { TROUPE_TEST_INSTALL_ERROR: stderr || message };
  }
}

async function installInto(folder: string, root: string): Promise<void> {
  chmodSync(folder, 0o755); // Some tests run as an unprivileged user.
  const packed = await run('npm', ['pack', '--silent', '--pack-destination', folder], { cwd: root });
  const file = path.join(folder, packed.stdout.trim().split('\n').at(-1)!);
  await install(folder, 'global', ['--global', '--prefix', path.join(folder, 'global'), file]);
  await install(folder, 'project', [file]);
  if (!process.env['TROUPE_TEST_LONG']) return; // From a git URL, npm installs all development dependencies and compiles.
  await install(folder, 'from-git', [`git+file://${await repositoryOf(root, folder)}`]);
}

/** Creates a repository from the working tree, including uncommitted changes. */
async function repositoryOf(root: string, folder: string): Promise<string> {
  const repository = path.join(folder, 'troupe.git');
  const git = (...args: string[]) => run('git', ['--git-dir', repository, '--work-tree', root, ...args], { cwd: root });
  await run('git', ['init', '--quiet', '--bare', repository]);
  await git('add', '--all');
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
  await git(...author, 'commit', '--quiet', '--no-gpg-sign', '--message', 'What is tested');
  return repository;
}

async function install(folder: string, name: string, args: readonly string[]): Promise<void> {
  const cwd = path.join(folder, name);
  mkdirSync(cwd);
  await run('npm', ['install', '--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error', ...args], { cwd });
}
