/** Measures the memory of Troupe's processes on a lab machine. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';

/** The process that runs `troupe COMMAND` on the machine. A worker's monitor counts as `troupe run`. */
export function pidOf(machine: LabMachine, command: 'node' | 'run'): number {
  const namespace = readlinkSync(`/proc/${machine.pid}/ns/pid`);
  const pid = readdirSync('/proc').find((name) => {
    try {
      const isCommand = readFileSync(`/proc/${name}/cmdline`, 'utf8').includes(`main.js\0${command}\0`);
      return isCommand && readlinkSync(`/proc/${name}/ns/pid`) === namespace;
    } catch {
      return false; // It is no process, or has exited.
    }
  });
  assert.ok(pid, `\`troupe ${command}\` is not running on ${machine.plan.name}`);
  return Number(pid);
}

/**
 * Describes the process that runs `troupe COMMAND`. Each machine has its own copy of Node, so PSS shares it among that
 * machine's processes only.
 */
export function describeMemory(machine: LabMachine, command: 'node' | 'run'): string {
  const totals = readFileSync(`/proc/${pidOf(machine, command)}/smaps_rollup`, 'utf8');
  const mb = (field: string) => (Number(new RegExp(`^${field}: +(\\d+)`, 'm').exec(totals)![1]) / 1_024).toFixed(1);
  return `RSS ${mb('Rss')} MB, PSS ${mb('Pss')} MB, of which ${mb('Pss_Anon')} MB are anonymous`;
}
