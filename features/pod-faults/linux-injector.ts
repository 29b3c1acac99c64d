/** Applies faults to a pod's cgroup or network namespace, and refuses those that would not be confined or take effect. */
import { mkdir, readdir, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { CgroupFreezer } from '../../node-agent/cgroups/cgroup-freezer.js';
import { podCgroupParent } from '../../node-agent/cgroups/cgroup-parent.js';
import type { Sandbox } from '../../node-agent/containers/container-runtime.js';
import type { NetworkNamespace } from '../../node-agent/containers/pod-interfaces.js';
import type { AgentView } from '../../node-agent/node/agent-features.js';
import { qosOf } from '../../node-agent/pod/oom-score.js';
import type { PodWorker } from '../../node-agent/pod/pod-worker.js';
import { sleep } from '../../runtime/process/clock.js';
import type { StartAsRoot } from '../../runtime/process/root-process.js';
import { startDetached } from '../../runtime/programs/root-script.js';
import type { PodFault, PodFaultResult } from '../../schemas/chaos/pod-faults-api.js';
import { addDelayQueue, removeDelayQueue } from './delay-queue.js';
import { freezeCgroup } from './freeze-cgroup.js';
import type { Injection, Injector } from './node-faults.js';
import { applyInPod, faultRules, lookupRules, removalRules } from './packet-rules.js';

/** Others, such as gVisor and Kata, have a network stack of their own. */
const KERNEL_NETWORK_HANDLERS = ['runc', 'crun', 'nvidia'];
/** How long the end of a latency waits for delayed packets. An agent that shuts down waits for it. */
const DRAIN_MS_MAX = 2_000;

export class LinuxInjector implements Injector {
  /** `records` is the directory of the freezers' records. `startAsRoot` is absent if the agent is root. */
  constructor(
    private readonly agent: AgentView,
    private readonly records: string,
    private readonly startAsRoot: StartAsRoot | undefined,
  ) {}

  inject(worker: PodWorker, id: string, fault: PodFault): Promise<Injection> {
    return fault.action === 'freeze' ? this.#freeze(worker, fault) : this.#disturbNetwork(worker, id, fault);
  }

  async adopt(worker: PodWorker, id: string, fault: PodFault): Promise<Injection> {
    const sandbox = worker.sandbox!;
    await this.#apply(sandbox, lookupRules(id));
    return this.#networkInjection(worker, sandbox, id, fault);
  }

  async removeUnknown({ pod, sandbox }: PodWorker, id: string): Promise<void> {
    if (sandbox && !pod.spec.hostNetwork) await this.#apply(sandbox, removalRules(id)).catch(() => {});
  }

  /** Thaws the pods whose freezer process died together with the last agent. Never rejects. */
  async thawRecorded(): Promise<void> {
    const warn = ({ message }: Error) => this.agent.logger.warn({ error: message }, 'failed to thaw a frozen pod');
    for (const uid of await readdir(this.records).catch(() => []))
      await this.#freezerOf(uid).thawRecorded().catch(warn);
    await rmdir(this.records).catch(() => {});
  }

  #freezerOf(uid: string): CgroupFreezer {
    return new CgroupFreezer(this.startAsRoot ?? startDetached, this.agent.clock, join(this.records, uid));
  }

  async #freeze({ pod, uid }: PodWorker, { forMs }: PodFault): Promise<Injection> {
    const [freezer, parent] = [this.#freezerOf(uid), podCgroupParent(this.agent.machine.cgroupDriver, qosOf(pod), uid)];
    if (parent === undefined || !freezer.canFreeze(parent)) throw new Error('the pod has no cgroup freezer');
    await mkdir(this.records, { recursive: true });
    return freezeCgroup(freezer, parent, forMs);
  }

  async #disturbNetwork(worker: PodWorker, id: string, fault: PodFault): Promise<Injection> {
    const sandbox = worker.sandbox!;
    if (worker.pod.spec.hostNetwork) throw new Error("a hostNetwork pod shares the node's network: use freeze");
    if (!KERNEL_NETWORK_HANDLERS.includes(sandbox.runtimeHandler || 'runc'))
      throw new Error(`the runtime handler ${sandbox.runtimeHandler} may bypass nftables: use freeze`);
    if (this.startAsRoot) throw new Error('network faults need an agent that runs as root: use freeze');
    if (fault.action === 'latency') await addDelayQueue(...(await this.#locate(sandbox)), fault.delayMs!);
    await this.#apply(sandbox, faultRules(id, fault)).catch(async (error: unknown) => {
      if (fault.action === 'latency') await this.#removeQueue(sandbox);
      throw error;
    });
    return this.#networkInjection(worker, sandbox, id, fault);
  }

  #networkInjection(worker: PodWorker, sandbox: Sandbox, id: string, fault: PodFault): Injection {
    const { clock } = this.agent;
    const expiresMs = clock.monotonic() + fault.forMs;
    const hasSandbox = () => worker.sandbox?.id === sandbox.id && worker.sandbox.running;
    let ended: Promise<PodFaultResult> | undefined;
    return {
      isActive: () => !ended && clock.monotonic() < expiresMs && hasSandbox(),
      end: () => (ended ??= this.#restoreNetwork(sandbox, id, fault)),
    };
  }

  async #restoreNetwork(sandbox: Sandbox, id: string, { action, delayMs = 0 }: PodFault): Promise<PodFaultResult> {
    try {
      await this.#apply(sandbox, removalRules(id));
    } catch (error) {
      return { interruption: (error as Error).message };
    }
    if (action !== 'latency') return {};
    await sleep(this.agent.clock, Math.min(delayMs, DRAIN_MS_MAX));
    await this.#removeQueue(sandbox);
    return {};
  }

  /** Never rejects: without the fault's rules, a queue that stays delays nothing. */
  async #removeQueue(sandbox: Sandbox): Promise<void> {
    await this.#locate(sandbox)
      .then((location) => removeDelayQueue(...location))
      .catch(() => {});
  }

  async #apply(sandbox: Sandbox, rules: string): Promise<void> {
    await applyInPod(...(await this.#locate(sandbox)), rules);
  }

  async #locate({ id, ips: [address] }: Sandbox): Promise<[namespace: NetworkNamespace, address: string]> {
    const namespace = await this.agent.runtime.networkNamespace?.(id);
    if (!namespace || !address) throw new Error("the container runtime does not report the pod's network namespace");
    return [namespace, address];
  }
}
