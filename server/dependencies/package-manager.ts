/** Queries this machine's package manager, and installs packages with it. */
import { existsSync, readFileSync } from 'node:fs';
import { findExecutable } from '../../runtime/programs/find-executable.js';
import { type ProgramError, runProgram } from '../../runtime/programs/run-program.js';
import { installDebianPackages, runVisibly, updateDebianLists } from '../process/debian-install.js';
import type { Progress } from '../process/progress.js';
import type { PackageTool } from './dependency-table.js';
import { parseVersion } from './inspect-dependency.js';

/** dnf downloads the repositories' metadata for a query. */
const QUERY_MS = 600_000;

export interface PackageManager {
  readonly tool: PackageTool;
  /** The version that would be installed, for each of the packages that a repository has. */
  candidates(names: readonly string[]): Promise<ReadonlyMap<string, string>>;
  /** Downloads the repositories' package lists. */
  refresh(progress: Progress): Promise<void>;
  /** Returns why the packages cannot be installed without removing others, or undefined. Changes nothing. */
  findConflict(names: readonly string[]): Promise<string | undefined>;
  /** Starts no service and removes no package. Rejects if the tool fails, whose output goes to stderr. */
  install(names: readonly string[], progress: Progress): Promise<void>;
}

const query = (program: string, args: readonly string[]): Promise<string> =>
  runProgram(program, args, { env: { ...process.env, LC_ALL: 'C' }, deadlineMs: QUERY_MS, outputBytesMax: 2 ** 24 });

const oneLine = ({ stderr, message }: ProgramError): string =>
  (stderr.trim() || message).replaceAll(/\s+/g, ' ').slice(0, 400);

const apt: PackageManager = {
  tool: 'apt-get',
  async candidates(names) {
    const policy = await query('apt-cache', ['policy', ...names]).catch((error: ProgramError) => {
      throw new Error(`apt-cache failed: ${oneLine(error)}`);
    });
    const found = [...policy.matchAll(/^(\S+):\n +Installed: .*\n +Candidate: (\d\S*)/gm)];
    return new Map(found.map(([, name, version]) => [name!, parseVersion(version!) ?? version!]));
  },
  refresh: updateDebianLists,
  findConflict: (names) =>
    query('apt-get', ['--simulate', 'install', '--no-install-recommends', ...names]).then((steps) => {
      const removed = [...steps.matchAll(/^Remv (\S+)/gm)].map(([, name]) => name);
      return removed.length > 0 ? `apt-get would remove ${removed.join(', ')}` : undefined;
    }, oneLine),
  install: (names, progress) => installDebianPackages(names, progress, ['--no-remove']),
};

/** Version 4 and version 5. */
const dnf: PackageManager = {
  tool: 'dnf',
  async candidates(names) {
    const format = ['--latest-limit=1', '--queryformat', '%{name} %{version}\n'];
    const lines = await query('dnf', ['--quiet', 'repoquery', ...format, ...names]).catch((error: ProgramError) => {
      throw new Error(`dnf repoquery failed: ${oneLine(error)}`);
    });
    return new Map([...lines.matchAll(/^(\S+) (\d\S*)$/gm)].map(([, name, version]) => [name!, version!]));
  },
  refresh: async () => {}, // Each query refreshes expired metadata.
  // dnf also exits with 1 if the transaction is fine, because the answer to its question is no.
  findConflict: (names) =>
    query('dnf', ['--assumeno', ...dnfInstall, ...names]).then(
      () => undefined,
      (error: ProgramError) => (/^ *Problem\b/m.test(`${error.stdout}\n${error.stderr}`) ? oneLine(error) : undefined),
    ),
  install: (names, progress) =>
    progress.step(`Installing packages ${names.join(', ')}`, () => runVisibly('dnf', ['-y', ...dnfInstall, ...names])),
};

const dnfInstall = ['--setopt=install_weak_deps=False', 'install'];

/** Undefined on other systems, and on those whose /usr is an immutable image, such as Fedora CoreOS. */
export function findPackageManager(): PackageManager | undefined {
  if (process.platform !== 'linux' || existsSync('/run/ostree-booted')) return undefined;
  // Each family also offers the other's tool as a package.
  const release = existsSync('/etc/os-release') ? readFileSync('/etc/os-release', 'utf8') : '';
  const preferred = /^ID(_LIKE)?=.*\b(fedora|rhel)\b/m.test(release) ? [dnf, apt] : [apt, dnf];
  return preferred.find(({ tool }) => findExecutable(tool));
}
