/** A fleet with an audit log: one control-plane node, and two workers that run all pods. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Progress } from '../../../server/process/progress.js';
import { balancerAddresses } from '../../../tools/lab/addresses.js';
import { BareLab } from '../../../tools/lab/bare-lab.js';
import type { LabMachine, LabRuntime } from '../../../tools/lab/lab-machine.js';
import { KubectlSession } from '../cluster/kubectl-session.js';
import { eventually } from '../deadlines.js';
import { mustRunOn, parseJoinToken } from '../lab/machine-commands.js';
import { loadStandInImages, type StandInImage } from '../lab/stand-in-images.js';
import { clientOf, cutPower } from '../lab/scenario.js';
import { adaptToLab, anObject, BUSYBOX, isWorkload, type Manifest } from './manifests.js';

/** Longer than the longest back-off of a container that a restart of the control plane causes. */
const PATIENCE_MS = 360_000;
const AUDIT_POLICY = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  omitStages: ['RequestReceived'],
  rules: [{ level: 'Metadata' }],
};

/** `eventually`, with the time that a large add-on needs. */
export const patiently = <T>(check: () => Promise<T> | T): Promise<T> =>
  eventually(check, { withinMs: PATIENCE_MS, everyMs: 3_000 });

/** Runs `kubectl wait` or `kubectl rollout status`, also for an object that does not exist yet. */
export const waitFor = (k: KubectlSession, line: string): Promise<string> =>
  patiently(() => k.ok(`${line} --timeout=60s`));

/** Applies the objects on the server, namespaces and CRDs first, and waits for the workloads among them. */
export async function installManifests(k: KubectlSession, objects: readonly Manifest[]): Promise<void> {
  adaptToLab(objects);
  const cluster = new KubectlSession(k.kubeconfig, undefined, k.entering);
  const isFirst = ({ kind }: Manifest): boolean => ['Namespace', 'CustomResourceDefinition'].includes(kind);
  const all = [anObject('v1', 'Namespace', k.namespace!), ...objects];
  // kubectl ignores the namespace of a cluster-scoped object.
  for (const { metadata } of all) metadata.namespace ??= k.namespace;
  for (const part of [all.filter(isFirst), all.filter((object) => !isFirst(object))]) {
    const input = part.map((object) => JSON.stringify(object)).join('\n');
    if (input) await cluster.ok('apply --server-side -f -', { input, timeoutMs: PATIENCE_MS });
  }
  for (const { kind, metadata, spec } of objects.filter(isWorkload))
    if (spec.updateStrategy?.type !== 'OnDelete')
      await waitFor(k.in(metadata.namespace), `rollout status ${kind}/${metadata.name}`);
}

export class AddonLab {
  readonly control: LabMachine;
  readonly workers: readonly LabMachine[];
  readonly k: KubectlSession;
  /** Runs when the lab stops. */
  readonly cleanup = new AsyncDisposableStack();

  private constructor(
    readonly bare: BareLab,
    readonly runtime: LabRuntime,
    readonly progress: Progress,
  ) {
    this.control = bare.machines[0]!;
    this.workers = bare.machines.slice(1);
    this.k = new KubectlSession(path.join(bare.directory, 'admin.kubeconfig'));
    this.cleanup.defer(() => bare.stop());
  }

  static async start(runtime: LabRuntime, progress: Progress): Promise<AddonLab> {
    const machine = { hasEngine: runtime === 'docker', environment: { LAB_OWN_LOGS: 'yes' } };
    const lab = new AddonLab(await BareLab.start({ machines: 3, ...machine, onPowerChange() {} }), runtime, progress);
    try {
      await progress.step(`Starting three machines with ${runtime}`, () => lab.#createCluster());
      return lab;
    } catch (error) {
      await lab.stop();
      throw error;
    }
  }

  async #createCluster(): Promise<void> {
    await this.bare.ready();
    for (const machine of this.bare.machines) await this.shell('mount --make-rshared /', machine);
    writeFileSync(this.control.fileIn('etc/audit.json'), JSON.stringify(AUDIT_POLICY));
    // Names outside the cluster resolve nowhere, and the machines share a disk that others may have filled.
    const node = [`--runtime=${this.runtime}`, '--dns-upstream=127.0.0.1:5353', '--kubelet-port=10250'];
    node.push('--eviction-hard=nodefs.available<1Gi');
    const audit = ['--audit-policy=/etc/audit.json', '--audit-log-maxsize=2000'];
    const flags = [...audit, `--load-balancer-pool=${balancerAddresses}`, '--node-taints=dedicated=api:NoSchedule'];
    await mustRunOn(this.control, 'init', ...node, ...flags);
    const token = parseJoinToken(await mustRunOn(this.control, 'machines', 'token', '--uses=2'));
    await Promise.all(this.workers.map((worker) => mustRunOn(worker, 'join', token, ...node)));
    (await clientOf(this.bare)).close();
    await this.load([{ names: [BUSYBOX] }]);
  }

  get auditLog(): string {
    return this.control.fileIn('var/lib/troupe-machine/gateway/audit.log');
  }

  load(images: readonly StandInImage[]): Promise<void> {
    return loadStandInImages(images, this.workers, this.runtime, this.progress);
  }

  /** Returns the output of a script. Every machine reaches pods and Services. */
  async shell(script: string, machine = this.control): Promise<string> {
    const env = { PATH: process.env['PATH'], HOME: '/var/lib', KUBECONFIG: '/etc/troupe/admin.kubeconfig' };
    const options = { env, maxBuffer: 2 ** 26, timeout: PATIENCE_MS };
    return (await promisify(execFile)('nsenter', ['-a', '-t', machine.pid!, 'sh', '-ec', script], options)).stdout;
  }

  /** Cuts a machine's power, and restores it after `whileOff`. */
  async powerCycle(machine: LabMachine, whileOff?: () => Promise<unknown>): Promise<void> {
    cutPower(machine);
    await patiently(() => assert.equal(machine.pid, undefined));
    try {
      await whileOff?.();
    } finally {
      machine.powerOn();
    }
    await patiently(() => this.shell('mount --make-rshared /', machine));
    await waitFor(this.k, 'wait --for=condition=Ready nodes --all');
  }

  /** Runs a job in a new namespace, which must then be deletable. After a failure, it stays. */
  async inNamespace(name: string, job: (k: KubectlSession) => Promise<void>): Promise<void> {
    await patiently(() => this.k.apply(anObject('v1', 'Namespace', name)));
    await job(this.k.in(name));
    await waitFor(this.k, `delete namespace ${name} --ignore-not-found`);
  }

  stop(): Promise<void> {
    return this.cleanup.disposeAsync();
  }
}
