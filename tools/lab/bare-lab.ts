/**
 * A lab of machines on which Troupe is not running, for testing `troupe init` and `troupe join`. The machines are
 * removed when the lab stops or this process exits.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { machineAddress, sharedApiAddress } from './addresses.js';
import { assignmentScript, cloudRouterScript, cloudSubnet } from './cloud-network.js';
import { type BareMachine, barePlan, LabMachine, labDirectoryPrefix, removeDeadMachines } from './lab-machine.js';
import { labsDirectory } from './lab.js';
import { type LabNetwork, startNetwork } from './lab-network.js';

/** The API port on the first machine: the default of `troupe init`. */
const apiPort = 6443;

export interface BareLabOptions extends BareMachine {
  readonly machines: number;
  /** How many of them, the last ones, are outside the cloud, on one Ethernet that its router connects. */
  readonly siteMachines?: number;
  /** Called when a machine is powered off or on again. */
  readonly onPowerChange: (machine: LabMachine) => void;
}

function runOnRouter({ pid }: LabNetwork, script: string): void {
  execFileSync('nsenter', [`--net=/proc/${pid}/ns/net`, 'sh', '-c', script]);
}

export class BareLab {
  readonly directory = mkdtempSync(path.join(labsDirectory, labDirectoryPrefix));
  readonly machines: readonly LabMachine[];
  readonly isCloud: boolean;

  static async start(options: BareLabOptions): Promise<BareLab> {
    removeDeadMachines(labsDirectory);
    const { isCloud, siteMachines = 0 } = options;
    const machines = options.machines - siteMachines;
    const addresses = isCloud
      ? Array.from({ length: machines }, (_, index) => cloudSubnet(index + 1).address)
      : [sharedApiAddress, machineAddress(1)];
    const network = await startNetwork({ addresses, port: apiPort });
    try {
      if (isCloud) runOnRouter(network, cloudRouterScript(machines));
    } catch (error) {
      network.stop();
      throw error;
    }
    return new BareLab(network, options);
  }

  private constructor(
    readonly network: LabNetwork,
    { machines, siteMachines = 0, onPowerChange, ...machine }: BareLabOptions,
  ) {
    this.isCloud = machine.isCloud === true;
    const begin = (_: unknown, index: number): LabMachine => {
      const isCloud = this.isCloud && index < machines - siteMachines;
      return new LabMachine(barePlan(index + 1, { ...machine, isCloud }), this, onPowerChange);
    };
    this.machines = Array.from({ length: machines }, begin);
  }

  /** Rejects if a machine fails to start. */
  async ready(): Promise<void> {
    await Promise.all(this.machines.map((machine) => machine.ready()));
  }

  /** Makes the cloud deliver a further address to and from one of its machines. */
  assign({ plan }: LabMachine, assigned: string): void {
    if (!plan.subnet) throw new Error(`cannot assign ${assigned} to ${plan.name}: it is not in the cloud`);
    runOnRouter(this.network, assignmentScript(plan.subnet, assigned));
  }

  powerOn(): void {
    for (const machine of this.machines) machine.powerOn();
  }

  /** Resolves when everything has been removed. Idempotent. */
  async stop(): Promise<void> {
    await Promise.all(this.machines.map((machine) => machine.stop()));
    this.network.stop();
    rmSync(this.directory, { recursive: true, force: true }); // The caller may have added files.
  }
}
