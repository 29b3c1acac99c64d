/**
 * Breaks one part of a control-plane node, asks which nodes may be lost, and switches each other node off in turn.
 * "Safe" must never be wrong, no acknowledged write may be lost, and the node must repair itself.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { FleetHealth } from '../../../../schemas/fleet/fleet-health.js';
import type { Progress } from '../../../../server/process/progress.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { runOn } from '../../../harness/lab/machine-commands.js';
import { wellAgain } from '../lifecycle/machine-faults.js';
import { type Breakage, breakages } from './breakages.js';
import { Ledger } from './ledger.js';
import { createThreeControlPlaneNodes, cutPower, type Scenario } from '../../../harness/lab/scenario.js';

/** Far longer than a failover, and than a restart of a process. */
const SAFE_RESUMES_MS = 45_000;
/** Only for the report: an unsafe loss may have any outcome. */
const UNSAFE_OBSERVED_MS = 8_000;
const SNAPSHOT_AGE_MS = 10_000;

export async function switchOff(...machines: readonly LabMachine[]): Promise<void> {
  for (const machine of machines) cutPower(machine);
  while (machines.some(({ pid }) => pid !== undefined)) await pause(50);
}

export async function switchOn(machine: LabMachine): Promise<void> {
  machine.powerOn();
  while (machine.pid === undefined) await pause(50);
}

async function readHealth(machine: LabMachine): Promise<FleetHealth | undefined> {
  const { stdout } = await runOn(machine, 'status', '-o', 'json');
  const clusters: readonly { fleet?: { health?: FleetHealth } }[] = stdout === '' ? [] : JSON.parse(stdout);
  return clusters.find(({ fleet }) => fleet)?.fleet!.health;
}

class Trial {
  constructor(
    private readonly machines: readonly LabMachine[],
    private readonly ledger: Ledger,
    private readonly progress: Progress,
  ) {}

  /** The node is the primary when it is broken first, and usually a replica the second time. */
  async run(breakage: Breakage): Promise<void> {
    const broken = await wellAgain(this.machines);
    const [one, other] = this.machines.filter((machine) => machine !== broken) as [LabMachine, LabMachine];
    await this.#breakAndLose(breakage, broken, one, other);
    await this.#breakAndLose(breakage, broken, other, one);
    // The moment at which a repair is first called complete is the likeliest for a wrong "safe".
    await this.#lose(one, [other, broken]);
    await this.ledger.waitUntilWhole();
    await this.ledger.assertNothingLost(broken);
  }

  async #breakAndLose(
    { prepare, strike, undo }: Breakage,
    broken: LabMachine,
    lost: LabMachine,
    third: LabMachine,
  ): Promise<void> {
    if (prepare) {
      prepare(broken);
      await pause(SNAPSHOT_AGE_MS);
    }
    strike(broken);
    await this.#lose(lost, [third, broken]);
    undo?.(broken);
    this.progress.print(`    whole again after ${await this.ledger.waitUntilWhole()} s`);
    await this.ledger.assertNothingLost(third);
  }

  /** The first survivor gives the verdict. */
  async #lose(lost: LabMachine, survivors: readonly LabMachine[]): Promise<void> {
    const { name } = lost.plan;
    const { verdict, reasons } = (await readHealth(survivors[0]!))!.voters[name]!;
    await switchOff(lost);
    if (verdict === 'safe')
      for (const survivor of survivors)
        assert.ok(
          await this.ledger.isWritable(survivor, SAFE_RESUMES_MS),
          `losing ${name} was called safe, but ${survivor.plan.name} accepts no write`,
        );
    const goesOn = verdict === 'safe' || (await this.ledger.isWritable(survivors[0]!, UNSAFE_OBSERVED_MS));
    this.progress.print(
      `  losing ${name}: ${verdict}${reasons[0] ? ` (${reasons[0]})` : ''}; writes ${goesOn ? 'go on' : 'stop'}`,
    );
    await switchOn(lost);
  }
}

/** Gives the machine a small disk of its own for /var/lib (machine.sh). */
async function attachDisk(machine: LabMachine): Promise<void> {
  await switchOff(machine);
  execFileSync('/usr/sbin/mkfs.ext4', ['-q', '-m', '0', path.join(machine.directory, 'disk.img'), '1200M']);
  await switchOn(machine);
}

export const verdicts =
  (way: keyof typeof breakages): Scenario =>
  async (lab, progress) => {
    const machines = lab.machines.slice(0, 3);
    if (way === 'out-of-disk') await Promise.all(machines.map(attachDisk));
    await createThreeControlPlaneNodes(lab, progress);
    const ledger = new Ledger(lab, machines);
    try {
      await ledger.waitUntilWhole();
      for (const breakage of breakages[way])
        await progress.step(breakage.name, () => new Trial(machines, ledger, progress).run(breakage));
    } finally {
      ledger.stop();
    }
  };
