/** Writes through the gateway of every machine, from the lab's router, and remembers what was acknowledged. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { BareLab } from '../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../tools/lab/lab-machine.js';
import type { LedgerQuestion } from './ledger-process.js';
import { eventually } from './machine-shell.js';

/** One more acknowledgement could belong to a write that was sent earlier. */
const FRESH_WRITES = 2;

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
    this.#child = spawn('nsenter', [...line, ...kubeconfigs], { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  }

  /** Whether new writes are acknowledged through this machine within the time. */
  async isWritable(machine: LabMachine, withinMs: number): Promise<boolean> {
    const count = () => this.#ask<number>('count', machine);
    const before = await count();
    for (const endMs = performance.now() + withinMs; performance.now() < endMs; await pause(250))
      if ((await count()) >= before + FRESH_WRITES) return true;
    return false;
  }

  async assertNothingLost(machine: LabMachine): Promise<void> {
    let lost: readonly string[] = [];
    await eventually(async () => void (lost = await this.#ask('lost', machine)));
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
