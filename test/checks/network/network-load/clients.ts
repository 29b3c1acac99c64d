/** Runs clients in the network namespaces of pods and collects their results. */
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import Docker from 'dockerode';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import type { Failure, Second } from './client.js';

const program = fileURLToPath(new URL('client.js', import.meta.url));

export interface Seen {
  answered: number;
  readonly failed: Failure[];
  /** Maps each pod to the time from its SIGTERM to its last connection. */
  readonly lateMs: Map<string, number>;
}

export const nothingSeen = (): Seen => ({ answered: 0, failed: [], lateMs: new Map() });

export class Clients {
  readonly #processes: ChildProcess[] = [];
  #seen = nothingSeen();

  /** Starts a client in the network namespace of the pod `name` on `machine`. */
  async start(machine: LabMachine, name: string, address: string, perSecond: number): Promise<void> {
    const docker = new Docker(machine.docker);
    const [container] = await docker.listContainers({ filters: { label: [`io.kubernetes.pod.name=${name}`] } });
    const { State } = await docker.getContainer(container!.Id).inspect();
    const inMachine = ['-a', '-t', machine.pid!, 'nsenter', '-n', '-t', String(State.Pid)];
    const line = [...inMachine, process.execPath, program, address, '80', String(perSecond)];
    const client = spawn('nsenter', line, { stdio: ['pipe', 'pipe', 'inherit'] });
    createInterface(client.stdout).on('line', (text) => this.#hear(JSON.parse(text) as Second));
    this.#processes.push(client);
  }

  /** Returns the results since the last call. */
  take(): Seen {
    const seen = this.#seen;
    this.#seen = nothingSeen();
    return seen;
  }

  end(): void {
    for (const client of this.#processes) client.stdin!.end();
  }

  #hear({ answered, failed, late }: Second): void {
    this.#seen.answered += answered;
    this.#seen.failed.push(...failed);
    for (const [pod, ms] of Object.entries(late))
      this.#seen.lateMs.set(pod, Math.max(ms, this.#seen.lateMs.get(pod) ?? 0));
  }
}
