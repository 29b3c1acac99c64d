/** Machines without Troupe, on which `troupe init` and `troupe join` are tried. Nothing is left of them at their end, or at that of this process. */
import { mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { machineAddress, sharedApiAddress } from './addresses.js';
import { type BareMachine, barePlan, LabMachine, labFolderPrefix, removeDeadMachines } from './lab-machine.js';
import { labsFolder } from './lab.js';
import { type LabNetwork, startNetwork } from './lab-network.js';

/** Of the API on the first machine, as `troupe init` has it. */
const apiPort = 6443;

export interface BareLabOptions extends BareMachine {
  readonly machines: number;
  /** Is told when a machine was switched off, and when it is on again. */
  readonly onTurn: (machine: LabMachine) => void;
}

export class BareLab {
  readonly folder = mkdtempSync(path.join(labsFolder, labFolderPrefix));
  readonly machines: readonly LabMachine[];

  static async start(options: BareLabOptions): Promise<BareLab> {
    removeDeadMachines(labsFolder);
    return new BareLab(
      await startNetwork({ addresses: [sharedApiAddress, machineAddress(1)], port: apiPort }),
      options,
    );
  }

  private constructor(
    readonly network: LabNetwork,
    { machines, onTurn, ...machine }: BareLabOptions,
  ) {
    const begin = (_: unknown, index: number) => new LabMachine(barePlan(index + 1, machine), this, onTurn);
    this.machines = Array.from({ length: machines }, begin);
  }

  /** Rejects where a machine doesn't come up. */
  async ready(): Promise<void> {
    await Promise.all(this.machines.map((machine) => machine.ready()));
  }

  switchOn(): void {
    for (const machine of this.machines) machine.switchOn();
  }

  /** Resolves when nothing is left. Repeatable. */
  async end(): Promise<void> {
    await Promise.all(this.machines.map((machine) => machine.end()));
    this.network.end();
    rmSync(this.folder, { recursive: true, force: true }); // Its user may have put something there.
  }
}
