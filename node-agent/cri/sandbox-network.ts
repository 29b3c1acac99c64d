/** Keeps the agent's addresses, policies and host ports in step with a CRI runtime's sandboxes. */
import { RuntimeError, type SandboxSpec } from '../containers/container-runtime.js';
import type { HostPorts } from '../containers/host-ports.js';
import type { Owner } from '../containers/identity.js';
import type { PodInterfaces } from '../containers/pod-interfaces.js';
import type { ExternalPlugin } from './cni-config.js';
import { PLUGIN_PID, writePlan } from './cni-plugin.js';
import { isOnHostNetwork, type KnownSandbox } from './sandbox-config.js';

export interface NetworkPorts {
  /** Without `linkCommands`, the runtime's own CNI plug-in assigns addresses. */
  readonly interfaces?: PodInterfaces | undefined;
  readonly hostPorts?: HostPorts | undefined;
  /** Set if the machine's installed CNI plug-in connects the pods. */
  readonly externalPlugin?: ExternalPlugin | undefined;
}

export const NO_NETWORK =
  "this node has no pod network, so only hostNetwork pods can run; see the output of the agent's start";

function startFailed(error: Error): never {
  throw new RuntimeError('start-failed', error.message);
}

export class SandboxNetwork {
  constructor(
    private readonly owner: Owner,
    private readonly ports: NetworkPorts,
  ) {}

  /** Whether sandboxes are connected by Troupe's own CNI plug-in. */
  get isOwn(): boolean {
    return !this.ports.externalPlugin && this.ports.interfaces?.linkCommands !== undefined;
  }

  /** Runs `create` with the new sandbox's addresses, if the agent assigns them. They are released if it fails. */
  async withAddresses<T>(spec: SandboxSpec, create: (addresses: readonly string[]) => Promise<T>): Promise<T> {
    const { interfaces, hostPorts } = this.ports;
    if (spec.hostNetwork) return create([]);
    if (!interfaces || !this.isOwn) {
      await hostPorts?.assertFree(spec.ports).catch(startFailed);
      return create([]);
    }
    const address = await (async () => interfaces.allocate(spec.pod.uid))().catch(startFailed);
    if (address === undefined) throw new RuntimeError('start-failed', NO_NETWORK);
    let removePlan: (() => void) | undefined;
    try {
      const addresses = [address, interfaces.pairOf?.(address)].filter((one) => one !== undefined);
      await hostPorts?.assertFree(spec.ports).catch(startFailed);
      removePlan = writePlan(this.owner, spec.pod.uid, addresses, interfaces.linkCommands!(address, PLUGIN_PID)!);
      return await create(addresses);
    } catch (error) {
      interfaces.releaseAddress(address);
      throw error;
    } finally {
      removePlan?.();
    }
  }

  /** Reserves a sandbox's addresses and applies its policies, until `release`. Idempotent. */
  hold({ sandbox: { id, ips, pod, running }, ports, namespace }: KnownSandbox): void {
    const { interfaces, hostPorts } = this.ports;
    if (ips[0] === undefined) return;
    interfaces?.hold(id, ips[0]);
    interfaces?.guard?.(id, ips, pod.uid);
    if (namespace && running) interfaces?.watchClients?.(namespace, ips[0]);
    if (ports && running) hostPorts?.open(id, { addresses: ips, ports });
    else hostPorts?.close(id);
  }

  /** Resolves when the sandbox's policies and host ports are in force. */
  async activate({ sandbox, config, ports }: KnownSandbox): Promise<void> {
    if (!sandbox.running || isOnHostNetwork(config)) return;
    await this.ports.interfaces?.waitForPolicies?.(sandbox.pod.uid);
    if (ports) await this.ports.hostPorts?.apply().catch(startFailed);
  }

  /** Connects the sandboxes again whose veth pair something has deleted. A failure is retried at the next listing. */
  async repair(all: readonly KnownSandbox[]): Promise<void> {
    const { interfaces } = this.ports;
    const isWhole = await interfaces?.checkConnected?.();
    for (const { sandbox, address, namespace } of all)
      if (sandbox.running && address && namespace && isWhole?.(address) === false)
        await interfaces?.rejoin(namespace, address).catch(() => {});
  }

  async redirectDns({ sandbox, address, namespace }: KnownSandbox, server: string): Promise<void> {
    if (!sandbox.running || !address) return;
    if (!namespace)
      throw new RuntimeError(
        'start-failed',
        `cannot serve DNS at 127.0.0.11: the runtime does not report the network namespace of sandbox ${sandbox.id}`,
      );
    await this.ports.interfaces?.redirectLoopbackDns?.(namespace, address, server).catch(startFailed);
  }

  /** Call before the interface is removed, or clients would hang. A failure is retried at the next listing. */
  async closePorts(id: string): Promise<void> {
    const { hostPorts } = this.ports;
    if (hostPorts?.close(id)) await hostPorts.apply().catch(() => {});
  }

  release(id: string): void {
    this.ports.hostPorts?.close(id);
    this.ports.interfaces?.release(id);
  }
}
