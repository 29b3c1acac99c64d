/**
 * Connects each pod to the machine with its own veth pair and route, without a bridge. Pods can therefore reach other
 * pods and themselves through a Service regardless of the machine's bridge settings, and Docker neither assigns their
 * addresses nor filters their traffic.
 */
import { readFile, writeFile } from 'node:fs/promises';
import type { Clock } from '../../runtime/process/clock.js';
import { findSystemExecutable } from '../../runtime/programs/find-executable.js';
import { ipRangeText } from '../../schemas/go/ip-address.js';
import type { PairedAddresses } from '../../networking/services/paired-addresses.js';
import type { LinkCommands, NetworkNamespace, PodInterfaces } from '../containers/pod-interfaces.js';
import { runExecutable } from './executables.js';
import { namespaceFileOf } from './network-namespace.js';
import { acceptedIn, NewClients } from './new-clients.js';
import type { PodAddresses } from './pod-addresses.js';
import { SandboxProcesses } from './sandbox-processes.js';

/** Leaves room for tunnel overhead. */
const USUAL_MTU_BYTES = 1_450;
/**
 * The MAC address of the host side of every veth pair. Pods have a static neighbor entry for it, so they need no ARP.
 */
const MACHINE_MAC = 'ee:ee:ee:ee:ee:ee';

/** The link-local gateway address, identical on the host side of every veth pair. */
const MACHINE_IPV6 = 'fe80::1';

/** Returns the name prefix of the cluster's pod interfaces. */
export const interfacesOf = (mark: string): string => `veth${mark}`;

export interface PodLinksOptions {
  readonly addresses: PodAddresses;
  /** The machine's address as pods see it. */
  readonly gateway: string;
  /** Derives the pods' IPv6 addresses. Absent without IPv6. */
  readonly paired?: PairedAddresses | undefined;
  /** Seven characters that distinguish this cluster's interfaces from those of other clusters. */
  readonly mark: string;
  readonly mtuBytes?: number;
  /** Returns pod UIDs by the address that they own, even while they have no running sandbox. */
  readonly addressOwners?: (() => ReadonlyMap<string, string>) | undefined;
  readonly clock: Clock;
}

export interface ProbeLink {
  readonly address: string;
  /** The host side of the veth pair. */
  readonly device: string;
  /** Deletes the veth pair and releases the address. Never rejects. */
  remove(): Promise<void>;
}

export class PodLinks implements PodInterfaces {
  /** Sandbox → its address. */
  readonly #held = new Map<string, string>();
  /**
   * Sandboxes with an address from Docker's bridge. They share its range with other containers, so they are tracked
   * individually.
   */
  readonly #bridged = new Map<string, string>();
  /**
   * Address → the setup in progress. Containers may be listed during setup, when a half-configured veth pair looks like
   * a leftover.
   */
  readonly #joining = new Map<string, Promise<void>>();
  /** Keyed by the address of each connected pod. */
  readonly #clients = new Map<string, NewClients>();
  readonly #processes: SandboxProcesses;
  onBridged: (addresses: ReadonlySet<string>) => void = () => {};

  constructor(private readonly options: PodLinksOptions) {
    this.#processes = new SandboxProcesses(options.clock);
  }

  get bridged(): ReadonlySet<string> {
    return new Set(this.#bridged.values());
  }

  async allocate(pod?: string): Promise<string | undefined> {
    if (this.#processes.areRemote) return undefined;
    const { addresses, addressOwners } = this.options;
    const owners = addressOwners?.();
    const [own] = [...(owners ?? [])].find(([, uid]) => uid === pod) ?? [];
    if (own !== undefined && addresses.take(own)) {
      // The kernel removes a dead sandbox's veth pair only once its last connection has closed.
      if (await this.#isJoined(own).catch(() => true))
        await runExecutable('ip', ['link', 'del', this.#nameOf(own)]).catch(() => undefined);
      return own;
    }
    const address = addresses.allocate(owners);
    if (address !== undefined) return address;
    // The pod could run on Docker's bridge, but no other machine could reach it.
    throw new Error(`no IP address is available in the node's pod CIDR ${ipRangeText(addresses.range)}`);
  }

  pairOf(address: string): string | undefined {
    return this.options.paired?.of(address);
  }

  releaseAddress(address: string): void {
    this.options.addresses.release(address);
  }

  hold(sandbox: string, address: string): void {
    const { addresses } = this.options;
    if (addresses.indexOf(address) !== undefined) {
      this.#held.set(sandbox, address);
      addresses.hold(address);
    } else if (this.#bridged.get(sandbox) !== address) {
      this.#bridged.set(sandbox, address);
      this.onBridged(this.bridged);
    }
  }

  release(sandbox: string): void {
    const address = this.#held.get(sandbox);
    this.#held.delete(sandbox);
    if (address !== undefined) {
      this.options.addresses.release(address);
      this.#clients.delete(address);
    }
    if (this.#bridged.delete(sandbox)) this.onBridged(this.bridged);
  }

  join(pid: number, address: string, isRunning: () => Promise<boolean>): Promise<void> {
    return this.#joinOnce(pid, address, async () => {
      if (await this.#isJoined(address)) return;
      await this.#processes.assertHere(pid, isRunning);
      await this.#join(pid, address);
    });
  }

  /** Completes the setup of a pod whose agent may have exited before connecting it. */
  rejoin(namespace: NetworkNamespace, address: string): Promise<void> {
    return this.#joinOnce(namespace, address, () => this.#rejoin(namespace, address));
  }

  /** Connects a process of the data path test like a pod, with a spare address. Throws one line if there is none. */
  async joinProbe(pid: number): Promise<ProbeLink> {
    const { addresses, addressOwners } = this.options;
    if (this.#processes.areRemote) throw new Error("pods use the container runtime's own network");
    const [isConnected, owners] = [await this.checkConnected(), addressOwners?.()];
    const address = addresses.borrow((candidate) => !isConnected(candidate) && !owners?.has(candidate));
    if (address === undefined) throw new Error(`the pod CIDR ${ipRangeText(addresses.range)} has no address to spare`);
    const remove = async () => {
      await runExecutable('nsenter', [...ipInside(pid), 'link', 'del', 'eth0']).catch(() => undefined);
      addresses.release(address);
    };
    await this.#join(pid, address).catch((error: Error) => remove().then(() => Promise.reject(error)));
    return { address, device: this.#nameOf(address), remove };
  }

  async redirectLoopbackDns(namespace: NetworkNamespace, address: string, server: string): Promise<void> {
    await (await import('./loopback-dns.js')).redirectLoopbackDns(namespace, address, server);
  }

  hasNewClients(address: string): boolean {
    return this.#clients.get(address)?.areArriving() ?? false;
  }

  watchClients(namespace: NetworkNamespace, address: string): void {
    if (!this.#clients.has(address) && this.options.addresses.indexOf(address) !== undefined)
      this.#clients.set(address, new NewClients(acceptedIn(namespace), this.options.clock));
  }

  #joinOnce(namespace: NetworkNamespace, address: string, work: () => Promise<void>): Promise<void> {
    this.watchClients(namespace, address);
    const joining = this.#joining.get(address) ?? work().finally(() => this.#joining.delete(address));
    this.#joining.set(address, joining);
    return joining;
  }

  /** Configures the pod's side first, so that the host route indicates a complete setup. */
  async #join(namespace: NetworkNamespace, address: string): Promise<void> {
    const { device, podSide, machineSide } = this.linkCommands(address, String(process.pid));
    await runExecutable('nsenter', [...ipInside(namespace), '-batch', '-'], linesOf(podSide));
    // Drop packets with a spoofed source address.
    await writeFile(`/proc/sys/net/ipv4/conf/${device}/rp_filter`, '1');
    await runExecutable('ip', ['-batch', '-'], linesOf(machineSide));
  }

  linkCommands(address: string, hostPid: string): LinkCommands {
    const { gateway, mtuBytes = USUAL_MTU_BYTES } = this.options;
    const name = this.#nameOf(address);
    const pair = `link add name eth0 mtu ${mtuBytes} type veth peer name ${name} address ${MACHINE_MAC} mtu ${mtuBytes}`;
    const podSide = [
      `${pair} netns ${hostPid}`,
      `addr add ${address}/32 dev eth0`,
      'link set eth0 up',
      `neigh add ${gateway} lladdr ${MACHINE_MAC} dev eth0 nud permanent`,
      `route add ${gateway} dev eth0 scope link`,
      `route add default via ${gateway} dev eth0 src ${address}`,
    ];
    const machineSide = [`link set ${name} up`, `route replace ${address}/32 dev ${name} src ${gateway}`];
    const six = this.#ipv6Lines(address, name);
    return { device: name, podSide: [...podSide, ...six.podSide], machineSide: [...six.machineSide, ...machineSide] };
  }

  /** Uses a static neighbor entry and no duplicate address detection, which would otherwise take a second. */
  #ipv6Lines(address: string, name: string): Record<'podSide' | 'machineSide', readonly string[]> {
    const { paired, gateway } = this.options;
    if (!paired) return { podSide: [], machineSide: [] };
    const own = paired.of(address);
    return {
      podSide: [
        `addr add ${own}/128 dev eth0 nodad`,
        `neigh add ${MACHINE_IPV6} lladdr ${MACHINE_MAC} dev eth0 nud permanent`,
        `route add default via ${MACHINE_IPV6} dev eth0 src ${own}`,
      ],
      machineSide: [
        `link set ${name} up`,
        `addr add ${MACHINE_IPV6}/64 dev ${name} nodad`,
        `route replace ${own}/128 dev ${name} src ${paired.of(gateway)}`,
      ],
    };
  }

  async #rejoin(namespace: NetworkNamespace, address: string): Promise<void> {
    if (this.options.addresses.indexOf(address) === undefined) return;
    if (typeof namespace === 'number' && !(await this.#processes.isLocal(namespace))) return;
    if (await this.#isJoined(address)) return;
    // Remove any half-configured veth pair. Deleting one side deletes both.
    await runExecutable('nsenter', [...ipInside(namespace), 'link', 'del', 'eth0']).catch(() => undefined);
    await this.#join(namespace, address);
  }

  /** Returns a predicate for whether a pod is fully connected, judged by its host route, which is created last. */
  async checkConnected(): Promise<(address: string) => boolean> {
    const routes = await readFile('/proc/net/route', 'utf8');
    return (address) => routes.includes(`\n${this.#nameOf(address)}\t`);
  }

  async #isJoined(address: string): Promise<boolean> {
    return (await this.checkConnected())(address);
  }

  #nameOf(address: string): string {
    const { addresses, mark } = this.options;
    const number = addresses.indexOf(address) ?? 0;
    return `${interfacesOf(mark)}${number.toString(16)}`;
  }
}

const linesOf = (commands: readonly string[]): string => `${commands.join('\n')}\n`;

/** Returns nsenter arguments that run `ip` in a network namespace. nsenter itself would search only PATH. */
const ipInside = (namespace: NetworkNamespace): readonly string[] => [
  `--net=${namespaceFileOf(namespace)}`,
  findSystemExecutable('ip') ?? 'ip',
];
