/** Runs experiments on the lab, and observes their pods without the node agents. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Pod } from '../../../../schemas/meta/object.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import type { Lab } from '../../../../tools/lab/lab.js';
import { aPod, type WorkloadOptions } from '../../../harness/fixtures/a-workload.js';
import { KubectlSession, RunningCommand } from '../../../harness/cluster/kubectl-session.js';
import { installCommand } from '../../../harness/manual.js';

/** The lab has no registry, so the machine's busybox stands in for the tutorial's image. */
export const IMAGE = 'busybox:1.37';
const SERVER = ['sh', '-c', 'trap exit TERM; echo ok > /tmp/index.html; httpd -f -p 8080 -h /tmp & wait'];

export async function assertExit(command: RunningCommand, expected: number, output: RegExp): Promise<void> {
  const { code, stdout, stderr } = await command.ended;
  assert.ok(
    code === expected && output.test(stdout),
    `expected ${expected}, ${output}; got ${code}:\n${stderr}${stdout}`,
  );
}

export class FaultLab {
  readonly k: KubectlSession;
  readonly machines: readonly LabMachine[];
  readonly #bin: string;
  #plans = 0;

  constructor(lab: Lab) {
    this.k = new KubectlSession(lab.kubeconfig, 'default');
    this.machines = lab.machines;
    this.#bin = installCommand(lab.controlPlane.directory);
    const kubectl = process.env['TROUPE_TEST_KUBECTL']!;
    if (path.isAbsolute(kubectl)) symlinkSync(kubectl, path.join(this.#bin, 'kubectl'));
  }

  shell(script: string, machine?: LabMachine): RunningCommand {
    const env = { ...process.env, ...this.k.environment, PATH: `${this.#bin}:${process.env['PATH']}` };
    const [file, ...args] = [...(machine ? ['nsenter', '-a', '-t', machine.pid!] : []), 'sh', '-ec', script];
    return new RunningCommand(spawn(file, args, { env, cwd: this.#bin }), '');
  }

  /** Starts a web server with the label `app=APP` on each machine. */
  async deploy(namespace: string, app: string, options: WorkloadOptions = {}): Promise<Pod[]> {
    const k = this.k.in(namespace);
    const pods = this.machines.map(({ plan }, index) => ({
      ...aPod(app, { image: IMAGE, command: SERVER, ...options, pod: { nodeName: plan.name, ...options.pod } }),
      metadata: { name: `${app}-${index}`, labels: { app } },
    }));
    await k.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } }, ...pods);
    await k.ok(`wait --for=condition=Ready pods -l app=${app}`);
    return (await k.get(`pods -l app=${app}`)).items;
  }

  /** Starts an experiment whose steady state always holds. */
  run(...faults: readonly string[]): RunningCommand {
    const steadyState = [{ condition: 'node/machine-1', type: 'Ready', tolerate: '5m' }];
    const file = path.join(this.#bin, `plan-${this.#plans++}.json`);
    writeFileSync(file, JSON.stringify({ steadyState, steps: faults.map((fault) => ({ do: fault })) }));
    return this.shell(`exec troupe chaos run --plan ${file}`);
  }

  /** Like `run`, but resolves when the faults are in force. */
  async inject(...faults: readonly string[]): Promise<RunningCommand> {
    const command = this.run(...faults);
    await command.prints(new RegExp(`(applied to[^]*){${faults.length}}`));
    return command;
  }

  /** Counts the pods that respond to their machine. */
  async countServing(pods: readonly Pod[]): Promise<number> {
    const requests = pods.map(({ spec, status }) => {
      const machine = this.machines.find(({ plan }) => plan.name === spec.nodeName)!;
      return this.shell(`timeout 3 busybox wget -Y off -qO- http://${status!.podIP}:8080/`, machine).ended;
    });
    return (await Promise.all(requests)).filter(({ code }) => code === 0).length;
  }
}
