/** The lab as a whole: a network, a control plane and machines that run containers. Nothing is left of them at its end, or at that of this process. */
import { mkdtempSync } from 'node:fs';
import path from 'node:path';
import { controlPlaneAddress } from './addresses.js';
import type { Progress } from '../../server/process/progress.js';
import {
  controlPlanePlan,
  LabMachine,
  labFolderPrefix,
  type MachinePlan,
  removeDeadMachines,
  workerPlan,
} from './lab-machine.js';
import { type LabNetwork, startNetwork } from './lab-network.js';

/** Not below the checkout: the path of a unix socket has at most 107 characters. */
export const labsFolder = '/var/tmp';

export interface LabOptions {
  readonly machines: number;
  /** Programs. */
  readonly nats: string;
  readonly redis: string;
  readonly serviceCidr?: string | undefined;
  /** Is told when a machine was switched off, and when it is on again. */
  readonly onTurn: (machine: LabMachine) => void;
}

export class Lab {
  readonly folder = mkdtempSync(path.join(labsFolder, labFolderPrefix));
  readonly controlPlane: LabMachine;
  readonly machines: readonly LabMachine[];

  static async start(options: LabOptions): Promise<Lab> {
    removeDeadMachines(labsFolder);
    return new Lab(await startNetwork({ addresses: [controlPlaneAddress] }), options);
  }

  private constructor(
    readonly network: LabNetwork,
    { machines, onTurn, ...programs }: LabOptions,
  ) {
    const begin = (plan: MachinePlan) => new LabMachine(plan, this, onTurn);
    this.controlPlane = begin(controlPlanePlan({ ...programs, apiPort: network.apiPort }));
    this.machines = Array.from({ length: machines }, (_, index) => begin(workerPlan(index + 1)));
  }

  get kubeconfig(): string {
    return path.join(this.controlPlane.folder, 'gateway', 'admin.kubeconfig');
  }

  /** Rejects where a machine doesn't come up. */
  async ready(progress: Progress): Promise<void> {
    const { length } = this.machines;
    await Promise.all([
      progress.step('Starting the control plane', () => this.controlPlane.ready()),
      progress.step(`Starting ${length} machine${length === 1 ? '' : 's'} with Docker`, () =>
        Promise.all(this.machines.map((machine) => machine.ready())),
      ),
    ]);
  }

  switchOn(): void {
    for (const machine of [this.controlPlane, ...this.machines]) machine.switchOn();
  }

  /** Resolves when nothing is left. Repeatable. */
  async end(): Promise<void> {
    await Promise.all([this.controlPlane, ...this.machines].map((machine) => machine.end()));
    this.network.end();
  }
}
