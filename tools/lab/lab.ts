/**
 * The whole lab: a network, a control plane and machines that run containers. They are removed when the lab stops or
 * this process exits.
 */
import { mkdtempSync } from 'node:fs';
import path from 'node:path';
import { controlPlaneAddress } from './addresses.js';
import type { Progress } from '../../server/process/progress.js';
import {
  controlPlanePlan,
  LabMachine,
  type LabRuntime,
  labDirectoryPrefix,
  type MachinePlan,
  removeDeadMachines,
  type WorkerOptions,
  workerPlan,
} from './lab-machine.js';
import { type LabNetwork, startNetwork } from './lab-network.js';

/** Outside the checkout, because the path of a Unix socket is limited to 107 characters. */
export const labsDirectory = '/var/tmp';

export interface LabOptions extends WorkerOptions {
  readonly machines: number;
  /** Docker by default. Machines take the list's runtimes in turn. */
  readonly runtimes?: readonly LabRuntime[] | undefined;
  /** Paths of the executables. */
  readonly nats: string;
  readonly redis: string;
  readonly serviceCidr?: string | undefined;
  /** Called when a machine is powered off or on again. */
  readonly onPowerChange: (machine: LabMachine) => void;
}

export class Lab {
  readonly directory = mkdtempSync(path.join(labsDirectory, labDirectoryPrefix));
  readonly controlPlane: LabMachine;
  readonly machines: readonly LabMachine[];

  static async start(options: LabOptions): Promise<Lab> {
    removeDeadMachines(labsDirectory);
    return new Lab(await startNetwork({ addresses: [controlPlaneAddress] }), options);
  }

  private constructor(
    readonly network: LabNetwork,
    { machines, onPowerChange, runtimes = [], ...options }: LabOptions,
  ) {
    const begin = (plan: MachinePlan) => new LabMachine(plan, this, onPowerChange);
    this.controlPlane = begin(controlPlanePlan({ ...options, apiPort: network.apiPort }));
    this.machines = Array.from({ length: machines }, (_, index) =>
      begin(workerPlan(index + 1, options, runtimes[index % runtimes.length])),
    );
  }

  get kubeconfig(): string {
    return path.join(this.controlPlane.directory, 'gateway', 'admin.kubeconfig');
  }

  /** Rejects if a machine fails to start. */
  async ready(progress: Progress): Promise<void> {
    const { length } = this.machines;
    await Promise.all([
      progress.step('Starting the control plane', () => this.controlPlane.ready()),
      progress.step(`Starting ${length} machine${length === 1 ? '' : 's'}`, () =>
        Promise.all(this.machines.map((machine) => machine.ready())),
      ),
    ]);
  }

  powerOn(): void {
    for (const machine of [this.controlPlane, ...this.machines]) machine.powerOn();
  }

  /** Resolves when everything has been removed. Idempotent. */
  async stop(): Promise<void> {
    await Promise.all([this.controlPlane, ...this.machines].map((machine) => machine.stop()));
    this.network.stop();
  }
}
