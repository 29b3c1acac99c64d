/** Power-cycles lab machines. */
import { setTimeout as pause } from 'node:timers/promises';
import type { LabMachine } from '../../../tools/lab/lab-machine.js';
import { cutPower } from './scenario.js';

/** Cuts the power of the machines, calls `whileOff`, and switches only these machines on again. */
export async function reboot(machines: readonly LabMachine[], whileOff: () => void = () => {}): Promise<void> {
  for (const machine of machines) cutPower(machine);
  while (machines.some(({ pid }) => pid !== undefined)) await pause(100);
  whileOff();
  for (const machine of machines) machine.powerOn();
  while (machines.some(({ pid }) => pid === undefined)) await pause(100);
}
