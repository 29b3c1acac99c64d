/** Installs Debian packages on this machine (root only) without starting the daemons that some of them bring. */
import { spawn } from 'node:child_process';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import type { Progress } from './progress.js';

/** Debian's packages ask this program before they start a service; 101 means no. */
const policyFile = '/usr/sbin/policy-rc.d';
const endingSignals = ['SIGHUP', 'SIGINT', 'SIGTERM'] as const;

/** Rejects when apt-get fails; its message stands on stderr then. May be repeated. */
export async function installDebianPackages(names: readonly string[], progress: Progress): Promise<void> {
  const apt = (...args: string[]) =>
    runVisibly('apt-get', ['-o', 'DPkg::Lock::Timeout=120', '-q', ...args], {
      ...process.env,
      DEBIAN_FRONTEND: 'noninteractive',
    });
  await progress.step("Reading Debian's package lists", () => apt('update'));
  await progress.step(`Installing Debian's ${names.join(', ')}`, () =>
    withoutServices(() => apt('install', '-y', '--no-install-recommends', ...names)),
  );
}

/** A policy that the machine already has stays in force. Ours goes also where a signal ends this process, since it would keep all later packages from starting their services. */
export async function withoutServices(work: () => Promise<void>, file = policyFile): Promise<void> {
  if (existsSync(file)) return work();
  const end = () => {
    for (const signal of endingSignals) process.off(signal, interrupted);
    rmSync(file, { force: true });
  };
  const interrupted = (signal: NodeJS.Signals) => {
    end();
    if (process.listenerCount(signal) === 0) process.kill(process.pid, signal);
  };
  // Before the others, which may end the process, or listen only once.
  for (const signal of endingSignals) process.prependListener(signal, interrupted);
  try {
    writeFileSync(file, '#!/bin/sh\nexit 101\n', { mode: 0o755 });
    await work();
  } finally {
    end();
  }
}

/** What the program prints goes to stderr. Rejects unless it ends with 0. */
export function runVisibly(
  program: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = process.env,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { stdio: ['ignore', 2, 2], env });
    child.on('error', reject);
    child.on('exit', (code) =>
      code === 0
        ? resolve()
        : reject(new Error(`${program} ${args.join(' ')} ended with code ${code}; its message stands above`)),
    );
  });
}
