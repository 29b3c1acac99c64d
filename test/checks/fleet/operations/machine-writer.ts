/** Writes continuously through the gateway of one lab machine, from within its network namespace. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import type { Writer } from '../lifecycle/writer.js';

type Report = Awaited<ReturnType<Writer['look']>>;

export class MachineWriter {
  /** Resolves after the first acknowledged write. */
  static async start(machine: LabMachine): Promise<MachineWriter> {
    const kubeconfig = path.join(machine.directory, 'writer.kubeconfig');
    const text = readFileSync(machine.fileIn('etc/troupe/admin.kubeconfig'), 'utf8');
    writeFileSync(kubeconfig, text.replace(/server: \S+/, 'server: https://127.0.0.1:6443'), { mode: 0o600 });
    const script = path.join(import.meta.dirname, 'machine-writer-process.js');
    const line = ['-n', '-t', machine.pid!, process.execPath, script, kubeconfig, machine.plan.name];
    const writer = new MachineWriter(spawn('nsenter', line, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] }));
    await writer.#receive();
    await writer.look();
    return writer;
  }

  readonly #exited: Promise<unknown>;

  private constructor(private readonly child: ChildProcess) {
    this.#exited = once(child, 'exit');
  }

  /** See `Writer.look`. */
  look(): Promise<Report> {
    this.child.send('look');
    return this.#receive();
  }

  stop(): void {
    this.child.kill();
  }

  async #receive(): Promise<Report> {
    const failed = this.#exited.then(() => Promise.reject(new Error('the writer has exited')));
    const [report] = await Promise.race([once(this.child, 'message'), failed]);
    return report;
  }
}
