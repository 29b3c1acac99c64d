/** Helpers to power-cycle lab machines and wait for recovery. */
import { setTimeout as pause } from 'node:timers/promises';
import type { LabMachine } from '../../../tools/lab/lab-machine.js';
import { cutPower } from './scenario.js';

const DEADLINE_MS = 120_000;

/** Repeats `attempt` until it succeeds. Rejects with its last error after two minutes. */
export async function eventually<T>(attempt: () => T | Promise<T>): Promise<T> {
  for (const endMs = performance.now() + DEADLINE_MS; ; await pause(1_000)) {
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() > endMs) throw error;
    }
  }
}

/** Cuts the power of the machines, calls `whileOff`, and switches only these machines on again. */
export async function reboot(machines: readonly LabMachine[], whileOff: () => void = () => {}): Promise<void> {
  for (const machine of machines) cutPower(machine);
  while (machines.some(({ pid }) => pid !== undefined)) await pause(100);
  whileOff();
  for (const machine of machines) machine.powerOn();
  while (machines.some(({ pid }) => pid === undefined)) await pause(100);
}
