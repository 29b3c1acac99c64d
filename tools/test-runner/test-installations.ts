/**
 * Installs Troupe as users do: globally, in a project, for other platforms, with pnpm and from a git URL. This runs
 * before the tests, whose network namespace cannot reach a registry.
 */
import { execFile } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Progress } from '../../server/process/progress.js';

const run = promisify(execFile);

const theirTest = 'test/integration/commands/installation.test.ts';
const PNPM = 'pnpm@12.31.0';
const OTHER_PLATFORMS = [
  ['darwin', 'arm64'],
  ['darwin', 'x64'],
  ['linux', 'arm64'],
] as const;

/** Returns the environment that names the installations' directory, or npm's error, with which their test then fails. */
export type Installer = () => Promise<NodeJS.ProcessEnv>;

/**
 * Makes the package, and returns the function that installs it. Packing rewrites generated files in build/, so no test
 * may run meanwhile. Does nothing unless `files` includes the installation test. Everything is deleted at exit.
 */
export async function packForTests(files: readonly string[], root: string, progress: Progress): Promise<Installer> {
  if (!files.includes(theirTest)) return async () => ({});
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-installed-'));
  process.on('exit', () => rmSync(directory, { recursive: true, force: true }));
  chmodSync(directory, 0o755); // Some tests run as an unprivileged user.
  const packing = progress.step('Making the package', () => pack(directory, root));
  await Promise.allSettled([packing]);
  return async () => {
    try {
      const file = await packing;
      await progress.step('Installing Troupe as its users do', () => installInto(directory, file, root));
      return { TROUPE_TEST_INSTALLED: directory };
    } catch (error) {
      const { stderr, message } = error as { stderr?: string; message: string };
      return { TROUPE_TEST_INSTALL_ERROR: stderr || message };
    }
  };
}

async function pack(directory: string, root: string): Promise<string> {
  const { stdout } = await run('npm', ['pack', '--silent', '--pack-destination', directory], { cwd: root });
  return path.join(directory, stdout.trim().split('\n').at(-1)!);
}

async function installInto(directory: string, file: string, root: string): Promise<void> {
  // The first installation fills npm's cache. The others only unpack, on one processor each.
  await install(directory, 'project', [file]);
  await Promise.all([
    install(directory, 'global', ['--global', '--prefix', path.join(directory, 'global'), file]),
    ...OTHER_PLATFORMS.map(([os, cpu]) =>
      install(directory, `${os}-${cpu}`, [`--os=${os}`, `--cpu=${cpu}`, '--ignore-scripts', file]),
    ),
  ]);
  // From a git URL, npm installs all development dependencies and compiles.
  if (!process.env['TROUPE_TEST_LONG']) return;
  await install(directory, 'from-git', [`git+file://${await repositoryOf(root, directory)}`]);
  await installWithPnpm(directory, file);
}

/** pnpm does not read npm's environment variables, which may name the registry. */
async function installWithPnpm(directory: string, file: string): Promise<void> {
  const cwd = path.join(directory, 'pnpm');
  mkdirSync(cwd);
  writeFileSync(path.join(cwd, 'package.json'), '{}');
  const registry = (await run('npm', ['config', 'get', 'registry'], { cwd })).stdout.trim();
  const add = ['add', '--registry', registry, '--store-dir', path.join(directory, 'pnpm-store'), file];
  await run('npm', ['exec', '--yes', '--', PNPM, ...add], { cwd });
}

/** Creates a repository from the working tree, including uncommitted changes. */
async function repositoryOf(root: string, directory: string): Promise<string> {
  const repository = path.join(directory, 'troupe.git');
  const git = (...args: string[]) => run('git', ['--git-dir', repository, '--work-tree', root, ...args], { cwd: root });
  await run('git', ['init', '--quiet', '--bare', repository]);
  await git('add', '--all');
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
  await git(...author, 'commit', '--quiet', '--no-gpg-sign', '--message', 'What is tested');
  return repository;
}

async function install(directory: string, name: string, args: readonly string[]): Promise<void> {
  const cwd = path.join(directory, name);
  mkdirSync(cwd);
  await run('npm', ['install', '--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error', ...args], { cwd });
}
