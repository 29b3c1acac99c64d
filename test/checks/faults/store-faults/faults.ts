/** Faults for the machine that runs the Redis primary. After each, the machine comes back with the data on its disk. */
import { setTimeout as pause } from 'node:timers/promises';
import { portLeaseTimings } from '../../../../fleet/failover/port-lease.js';
import type { StoreMachine } from './store-machine.js';

export interface Fault {
  readonly name: string;
  /** Only the clients on the other two machines are protected from stale reads, and only with the leased port. */
  readonly stopsKernel?: true;
  /** `ms` is the duration of the fault. */
  strike(machine: StoreMachine, ms: number): Promise<void>;
}

export const storeFaults: readonly Fault[] = [
  {
    name: 'the machine dies',
    async strike(machine, ms) {
      machine.network.unplug();
      await machine.kill();
      await pause(ms);
      machine.network.plug();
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
      machine.network.unplug();
      await pause(ms);
      machine.network.plug();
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
      machine.network.silence();
      await pause(ms);
      machine.network.giveVoice();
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
  {
    name: 'only the keeper is frozen',
    async strike(machine, ms) {
      machine.freeze(['keeper']);
      await pause(ms);
      machine.thaw(['keeper']);
    },
  },
  {
    name: 'the virtual machine is paused',
    stopsKernel: true,
    async strike(machine, ms) {
      // A namespace's kernel cannot be paused, so its lease is extended by as long. The manager resumes last.
      machine.freeze();
      machine.network.unplug();
      machine.network.extendLease(machine.fleet.storePort!, ms + portLeaseTimings.openMs);
      await pause(ms);
      machine.network.plug();
      machine.thaw(['redis', 'voter']);
      await pause(portLeaseTimings.openMs);
      machine.thaw(['keeper']);
    },
  },
  {
    name: 'the firewall rules are flushed',
    async strike(machine, ms) {
      machine.network.flushRules();
      await pause(ms);
    },
  },
  {
    name: 'the firewall rules are flushed while the keeper cannot restore them',
    async strike(machine, ms) {
      machine.freeze(['keeper']);
      machine.network.flushRules();
      await pause(ms);
      machine.thaw(['keeper']);
    },
  },
];
