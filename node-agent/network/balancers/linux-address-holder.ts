/** Holds the site's address on the interface whose subnet contains it. */
import { readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import type { Clock } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import { NEIGHBOR_PORT, PATH_PROBE_PORT } from '../../../schemas/sites/neighbors.js';
import { peerAnswers } from './peer-answers.js';
import { LeasedAddresses } from '../leased-addresses/leased-addresses.js';
import type { AddressHolder } from '../../healing/site-network.js';

/** A machine on the same network answers much sooner. */
const PROBE_MS = 1_000;

export interface LinuxAddressHolderOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  /** The machine's own address. Nodes judge each other only on its network. */
  readonly address: string;
  /** Receives the held address, or undefined. */
  onHeld(ip: string | undefined): void;
}

const bitsOf = (ip: string): number => Buffer.from(ip.split('.').map(Number)).readInt32BE();

const assigned = () =>
  Object.entries(networkInterfaces()).flatMap(([device, list = []]) =>
    list.flatMap((entry) => (entry.family === 'IPv4' ? { device, ...entry } : [])),
  );

/** The table has addresses in the machine's byte order. */
const readRouters = (): string[] =>
  readFileSync('/proc/net/route', 'utf8')
    .split('\n')
    .map((line) =>
      Buffer.from(line.split('\t')[2] ?? '', 'hex')
        .toReversed()
        .join('.'),
    );

export class LinuxAddressHolder implements AddressHolder {
  #leased: LeasedAddresses | undefined;
  #device = '';

  constructor(private readonly options: LinuxAddressHolderOptions) {}

  /** A mistyped address must not cut the site off, because the correction could then never arrive. */
  findObstacle(ip: string): string | undefined {
    try {
      const all = assigned();
      const own = all.find(({ address }) => address === this.options.address);
      if (!own) return "the node's network is down";
      this.#device = own.device;
      const [bits, mask] = [bitsOf(ip), bitsOf(own.netmask)];
      const isHost = (bits & mask) === (bitsOf(own.address) & mask) && ![0, ~mask].includes(bits & ~mask);
      if (!isHost) return `it is not a host address in the node's network ${own.cidr}`;
      if (all.some(({ address, cidr }) => address === ip && cidr !== `${ip}/32`)) return "it is the machine's own";
      return readRouters().includes(ip) ? 'it belongs to a router' : undefined;
    } catch (error) {
      return `failed to read the machine's network settings: ${(error as Error).message}`;
    }
  }

  isAssigned(ip: string): boolean {
    const isAssigned = assigned().some(({ address }) => address === ip);
    if (!isAssigned) this.options.onHeld(undefined);
    return isAssigned;
  }

  /** A firewall that closes the port of the reports must not hide the neighbor that holds the address. */
  async isInUse(ip: string): Promise<boolean> {
    const answers = [NEIGHBOR_PORT, PATH_PROBE_PORT].map((port) => peerAnswers(ip, port, undefined, PROBE_MS));
    return (await Promise.all(answers)).includes(true);
  }

  async hold(ip: string, untilMs: number): Promise<void> {
    if (await this.#addresses().hold({ address: ip, interface: this.#device }, untilMs)) this.options.onHeld(ip);
  }

  async release(ip: string): Promise<void> {
    this.options.onHeld(undefined);
    await this.#addresses().releaseAddress({ address: ip, interface: this.#device });
    this.close();
  }

  close(): void {
    this.#leased?.close();
    this.#leased = undefined;
  }

  #addresses(): LeasedAddresses {
    if (this.#leased) return this.#leased;
    const leased = new LeasedAddresses(this.options);
    void leased.exited.then(() => {
      if (this.#leased === leased) this.#leased = undefined;
    });
    return (this.#leased = leased);
  }
}
