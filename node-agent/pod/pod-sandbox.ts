/** Manages one pod's sandbox. It is created before the containers, recreated if it dies, and removed with the pod. */
import { cniAnnotationsOf, describeUnusedPlugin, installsCniPlugin } from '../../networking/services/network-plugin.js';
import type { Pod } from '../../schemas/meta/object.js';
import { podCgroupParent } from '../cgroups/cgroup-parent.js';
import { RuntimeError, type Sandbox } from '../containers/container-runtime.js';
import { dnsOf, wantsClusterDns } from '../network/resolv-conf.js';
import { seLinuxOptionsOf } from './selinux-labels.js';
import { sandboxSpec } from './container-spec.js';
import { qosOf } from './oom-score.js';
import { kernelNameOf } from './pod-hostname.js';
import type { PodRecord } from './pod-record.js';
import type { PodServices } from './pod-services.js';

export class PodSandbox {
  /** The IDs of earlier sandboxes. They are stopped and are removed with the pod. */
  readonly #old: string[] = [];
  #stoppedId: string | undefined;

  constructor(
    private readonly services: PodServices,
    private readonly host: { readonly pod: Pod; readonly terminating: boolean; readonly closed: boolean },
    private readonly record: PodRecord,
  ) {}

  /** Adopts the newest sandbox. The others are left over from attempts that an earlier agent did not finish. */
  adopt(sandboxes: readonly Sandbox[]): void {
    const [newest, ...older] = [...sandboxes].sort((a, b) => b.attempt - a.attempt);
    this.record.sandbox = newest;
    this.#old.push(...older.map(({ id }) => id));
  }

  async create(attempt: number): Promise<void> {
    const { pod } = this.host;
    const again = 'Pod sandbox changed, it will be killed and re-created.';
    if (attempt > 0) this.services.event(pod, 'Normal', 'SandboxChanged', again);
    try {
      await this.#create(attempt);
    } catch (error) {
      // Not a failure: the pod is terminating.
      if (error instanceof RuntimeError && error.kind === 'unwanted') throw error;
      const message = `Failed to create pod sandbox: ${(error as Error).message}`;
      this.services.event(this.host.pod, 'Warning', 'FailedCreatePodSandBox', message);
      throw error;
    }
  }

  async #create(attempt: number): Promise<void> {
    const { runtime, volumes, clusterDns, machine } = this.services;
    const hostDns = await volumes.hostDns();
    const { pod } = this.host;
    const dns = dnsOf(pod, hostDns, clusterDns);
    const before = this.record.sandbox;
    const cgroupParent = podCgroupParent(machine.cgroupDriver, qosOf(pod), pod.metadata.uid);
    // After a reboot the control plane may be unreachable.
    const handler = before?.runtimeHandler ?? (await this.#runtimeHandler());
    const usedDns = dns.servers.length > 0 ? dns : undefined;
    if (usedDns && !clusterDns && wantsClusterDns(pod)) this.#reportMissingDns(pod);
    for (const omission of dns.omitted) this.services.event(pod, 'Warning', 'DNSConfigForming', omission);
    if (!machine.callsCniPlugins && installsCniPlugin(pod.spec))
      this.services.event(pod, 'Warning', 'CNIPluginNotUsed', describeUnusedPlugin('this node'));
    const hostname = kernelNameOf(pod, this.services.clusterDomain);
    const seLinux = machine.hasSeLinux && { seLinux: seLinuxOptionsOf(pod) };
    const cni = machine.callsCniPlugins && { cniAnnotations: cniAnnotationsOf(pod) };
    const spec = { ...sandboxSpec(pod, hostname, attempt, usedDns, cgroupParent, handler), ...seLinux, ...cni };
    // Frees the address for the new sandbox. The old one is removed with the pod.
    const isFreed = !before || (await this.#tryStop(before));
    this.record.sandbox = await runtime.createSandbox(spec, () => !this.host.terminating && !this.host.closed);
    if (before) this.#old.push(before.id);
    // After a reboot, a CNI plug-in may have become ready only between the two calls.
    if (!isFreed && machine.callsCniPlugins) await this.#tryStop(before);
  }

  #tryStop({ id }: Sandbox): Promise<boolean> {
    return this.services.runtime.stopSandbox(id).then(
      () => true,
      () => false,
    );
  }

  /** Without this Event, a process that waits for a cluster DNS name would hang with no explanation. */
  #reportMissingDns(pod: Pod): void {
    const reason =
      'cluster DNS is not available on this node because the node agent is not running as root, so Service names will not resolve. Falling back to "Default" policy, which uses the DNS settings of the host.';
    this.services.event(pod, 'Warning', 'MissingClusterDNS', reason);
  }

  async #runtimeHandler(): Promise<string | undefined> {
    const { pod } = this.host;
    const { runtimeClassName } = pod.spec;
    if (runtimeClassName === undefined) return undefined;
    const handler = await this.services.config.runtimeHandler(pod);
    if (handler === undefined) throw new Error(`runtimeclass.node.k8s.io "${runtimeClassName}" not found`);
    return handler;
  }

  /** Refreshes the sandbox's state from the runtime. */
  async inspect(): Promise<void> {
    const { sandbox } = this.record;
    if (!sandbox) return;
    this.record.sandbox = (await this.services.runtime.sandbox(sandbox.id)) ?? { ...sandbox, running: false };
  }

  async stop(sandbox: Sandbox): Promise<void> {
    await this.services.runtime.stopSandbox(sandbox.id);
    this.record.sandbox = { ...sandbox, running: false };
    this.#stoppedId = sandbox.id;
  }

  /** A CNI plug-in keeps the address of a sandbox that has died, as in a reboot, until the sandbox is stopped. */
  get mayHoldAddress(): boolean {
    const { sandbox } = this.record;
    return Boolean(this.services.machine.callsCniPlugins && sandbox && sandbox.id !== this.#stoppedId);
  }

  /** Removes the sandbox and those of earlier attempts. */
  async remove(): Promise<void> {
    const { sandbox } = this.record;
    const ids = [...this.#old, ...(sandbox ? [sandbox.id] : [])];
    await Promise.all(ids.map((id) => this.services.runtime.removeSandbox(id)));
  }
}
