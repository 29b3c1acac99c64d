/**
 * Downloads and verifies Debian packages with apt into a private directory, without changing the installed packages.
 * Used by tests and for packaging.
 */
import { execFile } from 'node:child_process';
import { existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);
const keyring = '/usr/share/keyrings/debian-archive-keyring.gpg';
const defaultMirror = 'http://deb.debian.org/debian/';
const machineStatus = '/var/lib/dpkg/status';

export interface DebianPackage {
  readonly name: string;
  /** For example `trixie`. */
  readonly suite: string;
  /** Also fetch the libraries that this machine lacks. This requires `suite` to be the machine's own. */
  readonly withDependencies: boolean;
}

/** Whether packages can be downloaded and verified on this machine. */
export const hasDebianPackages = (): boolean => existsSync(keyring);

/** Returns the Debian codename, such as `bookworm`, or undefined on other systems. */
export function machineSuite(): string | undefined {
  if (!hasDebianPackages()) return undefined;
  return /^VERSION_CODENAME=(\w+)$/m.exec(readFileSync('/etc/os-release', 'utf8'))?.[1];
}

/**
 * apt verifies the release file's signature and the package hashes. Only the given directory is changed. Rejects with
 * the last line of apt's output.
 */
export function unpackPackage(directory: string, { name, suite, withDependencies }: DebianPackage): Promise<void> {
  const has = withDependencies ? statusWithout(name) : undefined;
  return withPackages(directory, { names: [name], suite, has }, async (archives) => {
    for (const archive of archives) await run('dpkg-deb', ['-x', archive, directory]);
  });
}

/** Omits a package and its parts, such as redis-tools for redis-server, so that apt fetches them even if installed. */
function statusWithout(name: string): string {
  const entries = readFileSync(machineStatus, 'utf8').split('\n\n');
  return entries.filter((entry) => !entry.startsWith(`Package: ${name.replace(/-server$/, '')}`)).join('\n\n');
}

export interface DebianPackages {
  readonly names: readonly string[];
  readonly suite: string;
  /**
   * A dpkg status file. Dependencies that it does not list are downloaded too. If undefined, no dependencies are
   * downloaded.
   */
  readonly has: string | undefined;
  /** For example `arm64`. The default is this machine's. */
  readonly architecture?: string;
}

/**
 * Passes the downloaded archives to `work`, and deletes them afterwards. Rejects with the last line of apt's output.
 */
export async function withPackages(
  directory: string,
  wanted: DebianPackages,
  work: (archives: readonly string[]) => Promise<void>,
): Promise<void> {
  const apt = path.join(directory, 'apt');
  try {
    await prepare(apt, wanted);
    await run('apt-get', ['-q', ...options(apt, wanted), 'update']);
    const fetched = await download(apt, wanted);
    if (fetched.length === 0) throw new Error('apt-get downloaded nothing');
    await work(fetched);
  } catch (error) {
    throw new Error(lastLine((error as { stderr?: string }).stderr) || (error as Error).message, { cause: error });
  } finally {
    rmSync(apt, { recursive: true, force: true });
  }
}

async function prepare(apt: string, { suite, has }: DebianPackages): Promise<void> {
  for (const name of ['lists/partial', 'cache/archives/partial']) mkdirSync(path.join(apt, name), { recursive: true });
  writeFileSync(path.join(apt, 'sources.list'), `deb [signed-by=${keyring}] ${await debianMirror()} ${suite} main\n`);
  writeFileSync(path.join(apt, 'status'), has ?? '');
}

async function download(apt: string, wanted: DebianPackages): Promise<string[]> {
  const { names, suite, has } = wanted;
  const command =
    has === undefined
      ? ['download', ...names.map((name) => `${name}/${suite}`)]
      : ['-y', '--download-only', '--no-install-recommends', 'install', ...names];
  await run('apt-get', ['-q', ...options(apt, wanted), ...command], { cwd: apt });
  return globSync([path.join(apt, '*.deb'), path.join(apt, 'cache/archives/*.deb')]);
}

function options(apt: string, { architecture }: DebianPackages): string[] {
  const settings = {
    ...(architecture && { 'APT::Architecture': architecture, 'APT::Architectures': architecture }),
    'Dir::Etc::SourceList': path.join(apt, 'sources.list'),
    'Dir::Etc::SourceParts': '/dev/null',
    'Dir::Etc::Preferences': '/dev/null',
    'Dir::Etc::PreferencesParts': '/dev/null',
    'Dir::State::Lists': path.join(apt, 'lists'),
    'Dir::State::Status': path.join(apt, 'status'),
    'Dir::Cache': path.join(apt, 'cache'),
    'APT::Sandbox::User': '',
    'Acquire::Languages': 'none',
    'Acquire::IndexTargets::deb::DEP-11::DefaultEnabled': 'false',
    'Acquire::Retries': '3',
    'Debug::NoLocking': 'true', // No system file is written, and another apt may be running.
  };
  return Object.entries(settings).flatMap(([name, value]) => ['-o', `${name}=${value}`]);
}

/** Returns the Debian mirror that this machine is configured with, since its proxy or firewall allows that one. */
export async function debianMirror(): Promise<string> {
  const { stdout } = await run('apt-get', [
    'indextargets',
    '--format',
    '$(REPO_URI)',
    'Created-By: Packages',
    'Label: Debian',
  ]).catch(() => ({ stdout: '' }));
  return stdout.split('\n').find((line) => line.startsWith('http')) ?? defaultMirror;
}

function lastLine(text = ''): string {
  return text.trim().split('\n').at(-1) ?? '';
}
