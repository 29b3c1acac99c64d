/** A server pod on each machine, and what must and must not reach it and the machine through their firewalls. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { V1PodList } from '@kubernetes/client-node';
import type { BareLab } from '../../../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { aPod } from '../../../../harness/fixtures/a-workload.js';
import { slowness, until } from '../../../../harness/deadlines.js';
import { TEST_IMAGE } from '../../../../harness/cluster/images.js';
import { type KubectlSession } from '../../../../harness/cluster/kubectl-session.js';

/** A process of the machine listens here, which nobody asked Troupe to expose. */
export const PRIVATE_PORT = 9_999;
const [POD_PORT, HOST_PORT, FIRST_NODE_PORT] = [8_080, 8_081, 30_080];
const SECONDS = 2 * slowness;
/** Longer than the interval at which Troupe restores rules and routes. */
const RESTORED_MS = 60_000;

interface Server {
  readonly name: string;
  readonly machine: string;
  readonly ip: string;
  readonly nodePort: number;
}

export class Exposure {
  private constructor(
    private readonly lab: BareLab,
    private readonly k: KubectlSession,
    readonly servers: readonly Server[],
  ) {}

  static async deploy(lab: BareLab, kubectl: KubectlSession, machines: readonly LabMachine[]): Promise<Exposure> {
    const k = kubectl.in('default');
    const names = machines.map(({ plan }) => plan.name);
    await k.apply(...names.flatMap((name, index) => manifests(name, FIRST_NODE_PORT + index)));
    await k.ok('wait --for=condition=Ready pods --all --timeout=60s');
    const { items } = (await k.get('pods')) as V1PodList;
    const servers = machines.map(({ plan: { name, address } }, index) => {
      const ip = items.find(({ metadata }) => metadata?.name === name)!.status!.podIP!;
      return { name, machine: address, ip, nodePort: FIRST_NODE_PORT + index };
    });
    return new Exposure(lab, k, servers);
  }

  /** Waits until everything that the cluster offers answers. `isImmediate` allows no second attempt. */
  async assertOpen(isImmediate = false): Promise<void> {
    const reaches = async (what: string, request: () => Promise<boolean>) => {
      const isReached = isImmediate ? await request() : await until(request, Boolean, RESTORED_MS).catch(() => false);
      assert.ok(isReached, `${what} does not answer`);
    };
    for (const from of this.servers) {
      const places = this.servers.flatMap(({ ip, name }) => [`${ip}:${POD_PORT}`, `web-${name}:80`]);
      for (const place of [...places, 'kubernetes:443'])
        await reaches(`${place}, from the pod on ${from.name},`, () => this.fromPod(from, place));
      for (const port of [HOST_PORT, ...this.servers.map(({ nodePort }) => nodePort)])
        await reaches(`${from.machine}:${port}, from outside,`, () => this.fromOutside(`${from.machine}:${port}`));
    }
  }

  /** Call this after `assertOpen`. */
  async assertClosed(ports: readonly number[] = []): Promise<void> {
    const attempts = this.servers.flatMap((server) => [
      ...[PRIVATE_PORT, ...ports].map(async (port) =>
        assert.ok(!(await this.fromOutside(`${server.machine}:${port}`)), `${server.machine}:${port} is exposed`),
      ),
      this.fromPod(server, `${server.machine}:${PRIVATE_PORT}`).then((isReached) =>
        assert.ok(!isReached, `pods reach a private port of ${server.name}`),
      ),
    ]);
    await Promise.all(attempts);
  }

  async assertPoliciesHold(): Promise<void> {
    const [from, to] = [this.servers[0]!, this.servers.at(-1)!];
    const spec = { podSelector: {}, policyTypes: ['Ingress'] };
    await this.k.apply({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'deny' }, spec });
    const attempts = () =>
      Promise.all([this.fromPod(from, `${to.ip}:${POD_PORT}`), this.fromOutside(`${to.machine}:${to.nodePort}`)]);
    await until(attempts, (reached) => !reached.includes(true));
    await this.k.ok('delete networkpolicy deny');
  }

  async fromOutside(place: string): Promise<boolean> {
    const args = [`--net=/proc/${this.lab.network.pid}/ns/net`, 'busybox', ...connect(place, 'busybox')];
    return promisify(execFile)('nsenter', args).then(
      () => true,
      () => false,
    );
  }

  private async fromPod({ name }: Server, place: string): Promise<boolean> {
    return (await this.k.run(['exec', name, '--', ...connect(place)])).code === 0;
  }
}

/** A busybox command that succeeds if a TCP connection is accepted. */
function connect(place: string, ...prefix: readonly string[]): string[] {
  return ['timeout', String(SECONDS), ...prefix, 'nc', ...place.split(':'), '-e', ...prefix, 'true'];
}

function manifests(name: string, nodePort: number): object[] {
  const command = ['httpd', '-f', '-p', String(POD_PORT)];
  const container = { ports: [{ containerPort: POD_PORT, hostPort: HOST_PORT }] };
  const spec = { type: 'NodePort', selector: { app: name }, ports: [{ port: 80, targetPort: POD_PORT, nodePort }] };
  return [
    aPod(name, { image: TEST_IMAGE, command, container, pod: { nodeName: name } }),
    { apiVersion: 'v1', kind: 'Service', metadata: { name: `web-${name}` }, spec },
  ];
}
