/** Runs Kubernetes' components as children of this process, on free loopback ports. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { get } from 'node:https';
import path from 'node:path';
import { freePort } from '../../cluster/nats-server.js';
import { waitFor } from '../../deadlines.js';
import {
  type Component,
  type ComponentFlags,
  type ControlPlaneHost,
  type Endpoint,
  startControlPlane,
} from './control-plane.js';

/** For an API server alone, where no controller creates service accounts. */
export const API_ONLY: ComponentFlags = {
  'kube-apiserver': [
    '--allow-privileged',
    '--enable-admission-plugins=OwnerReferencesPermissionEnforcement',
    '--disable-admission-plugins=ServiceAccount',
  ],
};

const hasEnded = ({ exitCode, signalCode }: ChildProcess): boolean => exitCode !== null || signalCode !== null;

export class LoopbackHost implements ControlPlaneHost {
  readonly address = '127.0.0.1';
  readonly #children = new Map<Component, ChildProcess>();

  private constructor(
    private readonly programs: string,
    readonly directory: string,
    readonly ports: ControlPlaneHost['ports'],
  ) {}

  /** `programs` is in the format of PATH. */
  static async start(programs: string, directory: string, flags: ComponentFlags): Promise<LoopbackHost> {
    const ports = { api: await freePort(), etcd: await freePort(), peer: await freePort() };
    const host = new LoopbackHost(programs, directory, ports);
    try {
      await startControlPlane(host, flags);
      return host;
    } catch (error) {
      await host.stop();
      throw error;
    }
  }

  get kubeconfig(): string {
    return path.join(this.directory, 'admin.kubeconfig');
  }

  get pids(): readonly number[] {
    return [...this.#children.values()].map(({ pid }) => pid!);
  }

  async run(component: Component, flags: readonly string[]): Promise<void> {
    const log = openSync(this.#logOf(component), 'w');
    const env = { PATH: this.programs };
    const child = spawn(component, flags, { cwd: this.directory, env, stdio: ['ignore', log, log] });
    closeSync(log);
    await once(child, 'spawn');
    const kill = (): boolean => child.kill('SIGKILL');
    process.once('exit', kill);
    child.once('exit', () => process.off('exit', kill));
    this.#children.set(component, child);
    // As envtest does. kube-apiserver would otherwise back off for a second.
    if (component === 'etcd') await waitFor(() => this.#isEtcdHealthy(), 'a healthy etcd', { everyMs: 100 });
  }

  assertRunning(): void {
    for (const [name, child] of this.#children)
      if (hasEnded(child)) throw new Error(`${name} exited: ${readFileSync(this.#logOf(name), 'utf8').slice(-2_000)}`);
  }

  isApiHealthy({ server, caPem, token }: Endpoint): Promise<boolean> {
    const options = { ca: caPem, headers: { authorization: `Bearer ${token}` }, agent: false };
    return new Promise((resolve) => {
      const request = get(`${server}/healthz`, options, (response) => resolve(response.resume().statusCode === 200));
      request.on('error', () => resolve(false));
    });
  }

  async stop(): Promise<void> {
    const running = [...this.#children.values()].filter((child) => !hasEnded(child));
    for (const child of running) child.kill('SIGKILL');
    await Promise.all(running.map((child) => once(child, 'exit')));
  }

  async #isEtcdHealthy(): Promise<boolean> {
    this.assertRunning();
    const response = await fetch(`http://127.0.0.1:${this.ports.etcd}/health`).catch(() => undefined);
    return response?.ok === true;
  }

  #logOf(component: Component): string {
    return path.join(this.directory, `${component}.log`);
  }
}
