/** Decides which of the node's pods stay Ready while its container runtime is down or hangs. */
import type { Timer } from '../../runtime/process/clock.js';
import type { HealingAgent } from '../node/lazy-healing.js';
import { ASK_INTERVAL_MS } from './neighbor.js';
import { PodProbes, type ServingPod } from './pod-probes.js';
import type { TcpProbes } from './site-network.js';

/** As long as the kubelet waits for its runtime before it reports the node as not ready. */
const UNOBSERVED_AFTER_MS = 30_000;

export class OwnPods {
  readonly #probed: PodProbes;
  #downSinceMs: number | undefined;
  #isStopped = false;

  constructor(
    private readonly agent: HealingAgent,
    private readonly probes: TcpProbes | undefined,
  ) {
    this.#probed = new PodProbes(probes, () => this.#listServing());
  }

  /** The addresses of the pods that have died with the runtime. */
  get refusing(): string[] {
    return this.#probed.withAnswer('refuses');
  }

  /** Do not call it concurrently. Never rejects. */
  async check(): Promise<void> {
    const { machine, clock } = this.agent;
    if (machine.isRuntimeUp) {
      this.#downSinceMs = undefined;
      this.#probed.reset();
    } else {
      this.#downSinceMs ??= clock.monotonic();
      await this.#probed.probe();
    }
    if (!this.#isStopped) this.#report(this.#findKept());
  }

  stop(): void {
    this.#isStopped = true;
    this.agent.machine.hasLostContainers = undefined;
  }

  /** Leaves out the pods with `hostNetwork`, which the machine's address does not identify. */
  #listServing(): ServingPod[] {
    const { endpoints, machine, nodeName } = this.agent;
    return endpoints.servingPodsOf(nodeName).filter(({ address }) => !machine.hostIPs.includes(address));
  }

  /**
   * Once the runtime has taken any pod with it, only the pods that accept connections are known to have survived.
   * Without such a sign, the endpoints of Services keep their traffic, and nothing vouches for the other pods.
   */
  #findKept(): readonly string[] | undefined {
    const { endpoints, nodeName, clock } = this.agent;
    if (this.refusing.length > 0) return [...this.#probed.withAnswer('answers'), ...this.#probed.withAnswer('hangs')];
    if (!this.probes || this.#downSinceMs === undefined) return undefined;
    if (clock.monotonic() - this.#downSinceMs < UNOBSERVED_AFTER_MS) return undefined;
    return [...this.#listServing().map(({ address }) => address), ...endpoints.readyAddressesOf(nodeName)];
  }

  #report(kept: readonly string[] | undefined): void {
    const { machine } = this.agent;
    if (!kept && !machine.hasLostContainers) return;
    const isKept = (address: string): boolean => kept?.includes(address) ?? true;
    const isLost = (addresses: readonly string[]): boolean =>
      !(addresses.length > 0 ? addresses : machine.hostIPs).some(isKept);
    machine.hasLostContainers = kept ? isLost : undefined;
    for (const pod of this.agent.pods()) pod.wake();
  }
}

/** For a node that cannot have neighbors. On the others, `SiteHealing` does this. */
export function watchOwnPods(agent: HealingAgent, probes: TcpProbes): { stop(): void } {
  const pods = new OwnPods(agent, probes);
  let timer: Timer | undefined;
  let isStopped = false;
  const tick = async (): Promise<void> => {
    await pods.check();
    if (!isStopped) timer = agent.clock.after(ASK_INTERVAL_MS, () => void tick());
  };
  void tick();
  return {
    stop() {
      isStopped = true;
      timer?.cancel();
      pods.stop();
    },
  };
}
