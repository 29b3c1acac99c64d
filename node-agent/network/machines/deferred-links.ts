/**
 * Provides pod interfaces on a machine whose pod range is assigned by the control plane. The first pods wait for the
 * range.
 */
import type { Clock } from '../../../runtime/process/clock.js';
import { sleep } from '../../../runtime/process/clock.js';
import type { LinkCommands, NetworkNamespace, PodInterfaces } from '../../containers/pod-interfaces.js';

/**
 * Longer than a controller's failover to another host. After this, pods use the container engine's own network, because
 * the cluster may have no range left for the node.
 */
const WAIT_MS = 20_000;

export class DeferredLinks implements PodInterfaces {
  #links: PodInterfaces | undefined;
  #arrival = Promise.withResolvers<void>();
  #waited: Promise<void> | undefined;
  /** Sandbox → its address. Replayed to each implementation passed to `use`. */
  readonly #held = new Map<string, string>();

  constructor(
    private readonly clock: Clock,
    private readonly onLinksNeeded: () => void,
  ) {}

  /** Sets or replaces the implementation. Existing pods keep their addresses. */
  use(links: PodInterfaces): void {
    for (const [sandbox, address] of this.#held) links.hold(sandbox, address);
    this.#links = links;
    this.#arrival.resolve();
  }

  async allocate(pod?: string): Promise<string | undefined> {
    await this.#waitForLinks();
    return this.#links?.allocate(pod);
  }

  pairOf(address: string): string | undefined {
    return this.#links?.pairOf?.(address);
  }

  releaseAddress(address: string): void {
    this.#links?.releaseAddress(address);
  }

  hold(sandbox: string, address: string): void {
    this.#held.set(sandbox, address);
    this.#links?.hold(sandbox, address);
  }

  release(sandbox: string): void {
    this.#held.delete(sandbox);
    this.#links?.release(sandbox);
  }

  async join(pid: number, address: string, isRunning: () => Promise<boolean>): Promise<void> {
    await this.#links?.join(pid, address, isRunning);
  }

  /** Does not wait: only a previous agent's pods are rejoined, and their range is known at startup. */
  async rejoin(namespace: NetworkNamespace, address: string): Promise<void> {
    await this.#links?.rejoin(namespace, address);
  }

  linkCommands(address: string, hostPid: string): LinkCommands | undefined {
    return this.#links?.linkCommands?.(address, hostPid);
  }

  watchClients(namespace: NetworkNamespace, address: string): void {
    this.#links?.watchClients?.(namespace, address);
  }

  async redirectLoopbackDns(namespace: NetworkNamespace, address: string, server: string): Promise<void> {
    await this.#links?.redirectLoopbackDns?.(namespace, address, server);
  }

  async checkConnected(): Promise<((address: string) => boolean) | undefined> {
    return this.#links?.checkConnected?.();
  }

  hasNewClients(address: string): boolean {
    return this.#links?.hasNewClients?.(address) ?? false;
  }

  #waitForLinks(): Promise<void> {
    if (this.#links) return Promise.resolve();
    this.#waited ??= Promise.race([this.#arrival.promise, sleep(this.clock, WAIT_MS)]).then(() => {
      if (!this.#links) this.onLinksNeeded();
    });
    return this.#waited;
  }
}
