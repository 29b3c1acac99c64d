/** Helpers for scenarios: shell scripts on a lab machine, commands that must fail, and retries. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import type { LabMachine } from '../../../tools/lab/lab-machine.js';
import { runOn } from './machine-commands.js';

const eventuallyMs = 120_000;

/** Runs a shell script in the machine's namespaces and returns its output. Throws if it fails. */
export const shell = (machine: LabMachine, script: string): string =>
  execFileSync('nsenter', ['-a', '-t', machine.pid!, 'sh', '-ec', script], { encoding: 'utf8' });

export async function assertRefused(machine: LabMachine, reason: RegExp, ...words: readonly string[]): Promise<void> {
  const { code, stderr } = await runOn(machine, ...words);
  assert.match(stderr, reason);
  assert.equal(code, 1, stderr);
}

/** Repeats a check until it passes, and rejects with its last error if it never does. */
export async function eventually(check: () => Promise<void> | void): Promise<void> {
  for (const deadlineMs = performance.now() + eventuallyMs; ; await pause(1_000)) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() > deadlineMs) throw error;
    }
  }
}
