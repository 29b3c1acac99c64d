/** Faults for the machine that runs the Redis primary. After each, the machine comes back with the data on its disk. */
import { setTimeout as pause } from 'node:timers/promises';
import { giveVoice, plug, silence, unplug } from './network.js';
import type { StoreMachine } from './store-machine.js';

export interface Fault {
  readonly name: string;
  /** `ms` is the duration of the fault. */
  strike(machine: StoreMachine, ms: number): Promise<void>;
}

export const storeFaults: readonly Fault[] = [
  {
    name: 'the machine dies',
    async strike(machine, ms) {
      unplug(machine.name);
      await machine.kill();
      await pause(ms);
      plug(machine.name);
      machine.start();
    },
  },
  {
    name: 'the machine is frozen',
    async strike(machine, ms) {
      machine.freeze();
      await pause(ms);
      machine.thaw();
    },
  },
  {
    name: 'the machine is cut off',
    async strike(machine, ms) {
      unplug(machine.name);
      await pause(ms);
      plug(machine.name);
    },
  },
  {
    name: 'Redis is killed, and started again at once',
    async strike(machine) {
      await machine.kill(['redis']);
      machine.start(['redis']);
    },
  },
  {
    name: 'Redis is frozen',
    async strike(machine, ms) {
      machine.freeze(['redis']);
      await pause(ms);
      machine.thaw(['redis']);
    },
  },
  {
    name: 'the machine is not heard any more',
    async strike(machine, ms) {
      silence(machine.name);
      await pause(ms);
      giveVoice(machine.name);
    },
  },
  {
    name: 'the keeper is killed',
    async strike(machine, ms) {
      await machine.kill(['keeper']);
      await pause(ms);
      machine.start(['keeper']);
    },
  },
  {
    name: 'the keeper and Redis are frozen',
    async strike(machine, ms) {
      machine.freeze(['keeper', 'redis']);
      await pause(ms);
      machine.thaw(['redis']);
      await pause(200);
      machine.thaw(['keeper']);
    },
  },
];
