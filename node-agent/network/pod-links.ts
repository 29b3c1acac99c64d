/**
 * Joins pods to the machine: each has an interface of its own and a route to it, without a bridge. So a pod reaches others and itself through a Service, whatever the machine
 * does with bridges, and Docker neither numbers pods nor filters what they say.
 */
import { readFile, writeFile } from 'node:fs/promises';
import type { Clock } from '../../runtime/process/clock.js';
import { ipRangeText } from '../../schemas/go/ip-address.js';
import type { PairedAddresses } from '../../networking/services/paired-addresses.js';
import type { PodInterfaces } from '../containers/pod-interfaces.js';
import { programPath, runProgram } from './machine-program.js';
import { acceptedBy, NewClients } from './new-clients.js';
import type { PodAddresses } from './pod-addresses.js';
import { SandboxProcesses } from './sandbox-processes.js';

/** Leaves room for what a tunnel adds. */
const USUAL_MTU_BYTES = 1_450;
/** The machine's end of all of them: pods know it from the start and never ask for it. */
const MACHINE_MAC = 'ee:ee:ee:ee:ee:ee';

/** The same at every pod's interface, and nowhere else. */
const MACHINE_IPV6 = 'fe80::1';

/** How their names begin. */
export const interfacesOf = (mark: string): string => `veth${mark}`;

export interface PodLinksOptions {
  readonly addresses: PodAddresses;
  /** The machine's address as pods see it. */
  readonly gateway: string;
  /** Gives pods their IPv6; absent where they have none. */
  readonly paired?: PairedAddresses | undefined;
  /** Seven letters that tell the cluster's interfaces from those of others. */
  readonly mark: string;
  readonly mtuBytes?: number;
  readonly clock: Clock;
}

export class PodLinks implements PodInterfaces {
  /** Sandbox → its address. */
  readonly #held = new Map<string, string>();
  /** Docker has numbered these: only single addresses tell them from others at its bridge. */
  readonly #bridged = new Map<string, string>();
  /** Address → its pod is being joined: the machine may be listed in the middle of it, and half a pair of interfaces looks like one that was left. */
  readonly #joining = new Map<string, Promise<void>>();
  /** By the addresses of pods that are joined. */
  readonly #clients = new Map<string, NewClients>();
  readonly #processes: SandboxProcesses;
  onBridged: (addresses: ReadonlySet<string>) => void = () => {};

  constructor(private readonly options: PodLinksOptions) {
    this.#processes = new SandboxProcesses(options.clock);
  }

  get bridged(): ReadonlySet<string> {
    return new Set(this.#bridged.values());
  }

  take(): string | undefined {
    if (this.#processes.areElsewhere) return undefined;
    const { addresses } = this.options;
    const address = addresses.take();
    if (address !== undefined) return address;
    // At Docker's bridge it would run, but no other machine could reach it.
    throw new Error(
      `all addresses of the node's range ${ipRangeText(addresses.range)} have pods: one has to end first`,
    );
  }

  pairOf(address: string): string | undefined {
    return this.options.paired?.of(address);
  }

  giveBack(address: string): void {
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
    return this.#once(pid, address, async () => {
      if (await this.#isJoined(address)) return;
      await this.#processes.assertHere(pid, isRunning);
      await this.#join(pid, address);
    });
  }

  /** For a pod whose agent may have ended before it was joined. */
  rejoin(pid: number, address: string): Promise<void> {
    return this.#once(pid, address, () => this.#rejoin(pid, address));
  }

  getsClients(address: string): boolean {
    return this.#clients.get(address)?.areComing() ?? false;
  }

  #once(pid: number, address: string, work: () => Promise<void>): Promise<void> {
    if (!this.#clients.has(address) && this.options.addresses.indexOf(address) !== undefined)
      this.#clients.set(address, new NewClients(() => acceptedBy(pid), this.options.clock));
    const joining = this.#joining.get(address) ?? work().finally(() => this.#joining.delete(address));
    this.#joining.set(address, joining);
    return joining;
  }

  /** The pod's side is made first, so that the machine's route shows that all is there. */
  async #join(pid: number, address: string): Promise<void> {
    const { gateway, mtuBytes = USUAL_MTU_BYTES } = this.options;
    const [name, inside] = [this.#nameOf(address), ipInside(pid)];
    const pair = `link add name eth0 mtu ${mtuBytes} type veth peer name ${name} address ${MACHINE_MAC} mtu ${mtuBytes}`;
    const podSide = [
      `${pair} netns ${process.pid}`,
      `addr add ${address}/32 dev eth0`,
      'link set eth0 up',
      `neigh add ${gateway} lladdr ${MACHINE_MAC} dev eth0 nud permanent`,
      `route add ${gateway} dev eth0 scope link`,
      `route add default via ${gateway} dev eth0 src ${address}`,
    ];
    const machineSide = [`link set ${name} up`, `route replace ${address}/32 dev ${name} src ${gateway}`];
    const six = this.#ipv6Lines(address, name);
    await runProgram('nsenter', [...inside, '-batch', '-'], linesOf([...podSide, ...six.podSide]));
    // What a pod sends in another's name is dropped.
    await writeFile(`/proc/sys/net/ipv4/conf/${name}/rp_filter`, '1');
    await runProgram('ip', ['-batch', '-'], linesOf([...six.machineSide, ...machineSide]));
  }

  /** Both sides know each other's address from the start: asking for them would take a second. */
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

  async #rejoin(pid: number, address: string): Promise<void> {
    if (this.options.addresses.indexOf(address) === undefined || !(await this.#processes.isHere(pid))) return;
    if (await this.#isJoined(address)) return;
    // Whatever is there is half of it, and the other end goes with it.
    await runProgram('nsenter', [...ipInside(pid), 'link', 'del', 'eth0']).catch(() => undefined);
    await this.#join(pid, address);
  }

  /** The route is the last that is made. */
  async wholeOnes(): Promise<(address: string) => boolean> {
    const routes = await readFile('/proc/net/route', 'utf8');
    return (address) => routes.includes(`\n${this.#nameOf(address)}\t`);
  }

  async #isJoined(address: string): Promise<boolean> {
    return (await this.wholeOnes())(address);
  }

  #nameOf(address: string): string {
    const { addresses, mark } = this.options;
    const number = addresses.indexOf(address) ?? 0;
    return `${interfacesOf(mark)}${number.toString(16)}`;
  }
}

const linesOf = (commands: readonly string[]): string => `${commands.join('\n')}\n`;

/** Arguments of nsenter, which would look for `ip` only on the PATH. */
const ipInside = (pid: number): readonly string[] => [`--net=/proc/${pid}/ns/net`, programPath('ip') ?? 'ip'];
