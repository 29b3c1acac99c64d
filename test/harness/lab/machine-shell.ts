/** Helpers for scenarios: shell scripts on a lab machine, and commands that must fail. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import type { LabMachine } from '../../../tools/lab/lab-machine.js';
import { runOn } from './machine-commands.js';

/** On npm's PATH, nft is an unrelated JavaScript tool that exits with 0. */
const SYSTEM_PATH = 'PATH=/usr/sbin:/sbin:$PATH';

/** Runs a shell script in the machine's namespaces and returns its output. Throws if it fails. */
export const shell = (machine: LabMachine, script: string): string =>
  execFileSync('nsenter', ['-a', '-t', machine.pid!, 'sh', '-ec', `${SYSTEM_PATH}\n${script}`], { encoding: 'utf8' });

export async function assertRefused(machine: LabMachine, reason: RegExp, ...words: readonly string[]): Promise<void> {
  const { code, stderr } = await runOn(machine, ...words);
  assert.match(stderr, reason);
  assert.equal(code, 1, stderr);
}
