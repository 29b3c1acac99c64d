/** Writes through the gateway of every machine, from the lab's router, and remembers what was acknowledged. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { FleetHealth } from '../../../../schemas/fleet/fleet-health.js';
import type { BareLab } from '../../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import type { LedgerQuestion } from './ledger-process.js';

/** One more acknowledgement could belong to a write that was sent earlier. */
const FRESH_WRITES = 2;
/** The promise is two minutes, which the scenarios print. No test asserts a time, so this only ends a hopeless wait. */
const WHOLE_MAX_MS = 400_000;

export class Ledger {
  readonly #child: ChildProcess;

  constructor(
    { directory, network }: BareLab,
    private readonly machines: readonly LabMachine[],
  ) {
    const text = readFileSync(machines[0]!.fileIn('etc/troupe/admin.kubeconfig'), 'utf8');
    const kubeconfigs = machines.map(({ plan }) => {
      const file = path.join(directory, `ledger-${plan.name}.kubeconfig`);
      writeFileSync(file, text.replaceAll(/server: \S+/g, `server: https://${plan.address}:6443`), { mode: 0o600 });
      return file;
    });
    const line = [
      `--net=/proc/${network.pid}/ns/net`,
      process.execPath,
      path.join(import.meta.dirname, 'ledger-process.js'),
    ];
    this.#child = spawn('nsenter', [...line, machines[0]!.fileIn('etc/troupe/fleet.json'), ...kubeconfigs], {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
  }

  /** Whether new writes are acknowledged through this machine within the time. */
  async isWritable(machine: LabMachine, withinMs: number): Promise<boolean> {
    const count = () => this.#ask<number>('count', machine);
    const before = await count();
    for (const endMs = performance.now() + withinMs; performance.now() < endMs; await pause(250))
      if ((await count()) >= before + FRESH_WRITES) return true;
    return false;
  }

  /** Waits until every node may be lost, and returns how long that took, in seconds. Cheaper than `troupe status`. */
  async waitUntilWhole(): Promise<number> {
    const startMs = performance.now();
    const assertWhole = async (): Promise<void> => {
      const { voters, faults } = await this.#ask<FleetHealth>('health', this.machines[0]!);
      const isWhole = Object.values(voters).every(({ verdict }) => verdict === 'safe');
      assert.ok(isWhole, `the cluster is not whole again: ${JSON.stringify(faults)}`);
    };
    await eventually(assertWhole, { withinMs: WHOLE_MAX_MS, everyMs: 2_000 });
    return Math.round((performance.now() - startMs) / 1000);
  }

  async assertNothingLost(machine: LabMachine): Promise<void> {
    const lost = await eventually(() => this.#ask<readonly string[]>('lost', machine));
    assert.deepEqual(lost, [], 'acknowledged writes are lost');
  }

  stop(): void {
    this.#child.kill();
  }

  async #ask<T>(kind: LedgerQuestion['kind'], machine: LabMachine): Promise<T> {
    this.#child.send({ kind, machine: this.machines.indexOf(machine) });
    const [{ value, error }] = await once(this.#child, 'message');
    if (error !== undefined) throw new Error(error);
    return value;
  }
}
