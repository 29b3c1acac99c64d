/** Installs Debian packages (as root) without starting the services that they ship. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { awaitProgram } from '../../runtime/programs/await-program.js';
import { startProgram } from '../../runtime/programs/start-program.js';
import { entriesIn } from './machine-directories.js';
import type { Progress } from './progress.js';

/** Debian packages consult this script before starting a service. Exit code 101 forbids the start. */
const policyFile = '/usr/sbin/policy-rc.d';
/** The comment tells a policy that a killed process has left from the machine's own. */
const POLICY = '#!/bin/sh\n# Temporary, while Troupe installs packages.\nexit 101\n';
/** apt-get refuses to run while this journal has entries. */
const DPKG_JOURNAL = '/var/lib/dpkg/updates';
const exitSignals = ['SIGHUP', 'SIGINT', 'SIGTERM'] as const;

/** Where a firewall drops packets, apt's defaults wait for minutes. The timeout is for silence, not for a download. */
const UPDATE_LIMITS = ['-o', 'Acquire::Retries=0', '-o', 'Acquire::http::Timeout=15'] as const;

const apt = (...args: string[]): Promise<void> =>
  runVisibly('apt-get', ['-o', 'DPkg::Lock::Timeout=120', '-q', ...args], {
    ...process.env,
    DEBIAN_FRONTEND: 'noninteractive',
    // Otherwise Ubuntu's needrestart restarts unrelated services after the installation.
    NEEDRESTART_SUSPEND: '1',
  });

/** One broken repository makes apt-get fail, although it has updated the others. Its output shows which. */
export const updateDebianLists = (progress: Progress): Promise<void> =>
  progress.step('Updating Debian package lists', () =>
    apt(...UPDATE_LIMITS, 'update').catch(() => progress.print('Warning: not all package lists were updated.')),
  );

/** Rejects if apt-get fails, whose output goes to stderr. Idempotent. */
export async function installDebianPackages(
  names: readonly string[],
  progress: Progress,
  flags: readonly string[] = [],
): Promise<void> {
  await updateDebianLists(progress);
  await progress.step(`Installing Debian packages ${names.join(', ')}`, () =>
    withoutServices(() => apt('install', '-y', '--no-install-recommends', ...flags, ...names)),
  );
}

/** Continues an interrupted dpkg, and removes the policy that a killed installation has left. Idempotent. */
export function configureDebianPackages(progress: Progress): Promise<void> {
  return withoutServices(async () => {
    if (entriesIn(DPKG_JOURNAL).length === 0) return;
    await progress.step('Finishing an interrupted installation', () =>
      runVisibly('dpkg', ['--configure', '--pending'], { ...process.env, DEBIAN_FRONTEND: 'noninteractive' }),
    );
  });
}

/**
 * Runs `work` with a policy that forbids service starts, unless the machine has its own policy. The temporary policy is
 * also removed on a signal, since it would stop all later packages from starting their services.
 */
export async function withoutServices(work: () => Promise<void>, file = policyFile): Promise<void> {
  if (existsSync(file) && readFileSync(file, 'utf8') !== POLICY) return work();
  const end = () => {
    for (const signal of exitSignals) process.off(signal, interrupted);
    rmSync(file, { force: true });
  };
  const interrupted = (signal: NodeJS.Signals) => {
    end();
    if (process.listenerCount(signal) === 0) process.kill(process.pid, signal);
  };
  // Run before other listeners, which may exit the process or listen only once.
  for (const signal of exitSignals) process.prependListener(signal, interrupted);
  try {
    writeFileSync(file, POLICY, { mode: 0o755 });
    await work();
  } finally {
    end();
  }
}

/** Runs a command with its output on stderr. Rejects unless it exits with 0. */
export async function runVisibly(executable: string, args: readonly string[], env = process.env): Promise<void> {
  const { code, error } = await awaitProgram(startProgram(executable, args, { stdio: ['ignore', 2, 2], env }));
  if (error) throw error;
  if (code !== 0) throw new Error(`${executable} ${args.join(' ')} exited with code ${code}; see its output above`);
}
