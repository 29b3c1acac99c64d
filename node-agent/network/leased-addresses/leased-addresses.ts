/**
 * Holds virtual IPs with a limited lifetime: those of the store, the API, load balancers and Gateways. The kernel
 * removes an expired address on its own, even if the machine's processes have exited, are frozen or are partitioned.
 * The caller decides which machine may hold an address, and until when. The script reads the clock immediately before
 * it calls the kernel, so a machine that was frozen after it got a lease cannot wake up and add another's address.
 */
import { createInterface } from 'node:readline';
import type { Clock } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import { findSystemExecutable } from '../../../runtime/programs/find-executable.js';
import { hasSystemCalls, perlArguments } from '../../../runtime/programs/perl-script.js';
import { type Child, startProgram } from '../../../runtime/programs/start-program.js';
import type { VirtualIp } from '../../../schemas/fleet/machines.js';
import { sources } from '../perl/sources.mjs';

export interface LeasedAddress extends VirtualIp {
  /** Defaults to 32. */
  readonly prefixLength?: number;
}

interface Lease {
  readonly expiresAtMs: number;
  readonly announcements: number;
  readonly announcedMs: number;
}

const GONE = 'the Perl helper process that manages virtual IPs has exited';
/** EADDRNOTAVAIL: the address is not assigned. */
const NOT_FOUND = '99';
/**
 * An address is announced on this many initial renewals, since an announcement may be lost, and periodically after
 * that.
 */
const ANNOUNCEMENTS = 3;
const REANNOUNCE_MS = 10_000;

export class LeasedAddresses {
  readonly #perl: Child<['pipe', 'pipe', 'inherit']>;
  readonly #waiting: ((answer: string) => void)[] = [];
  readonly #leases = new Map<string, Lease>();
  #isGone = false;
  /** Resolves with the reason once the helper process has exited and no address can be held. */
  readonly exited: Promise<string>;

  constructor(private readonly ports: { readonly clock: Clock; readonly logger: Logger }) {
    if (!hasSystemCalls()) throw new Error(`virtual IPs are not supported on the ${process.arch} architecture`);
    const args = perlArguments(sources['lease-addresses.pl'], []);
    this.#perl = startProgram(findSystemExecutable('perl') ?? 'perl', args, {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    createInterface(this.#perl.stdout).on('line', (line) => this.#waiting.shift()?.(line));
    this.#perl.stdin.on('error', () => {}); // The exit of the process reports the failure.
    this.exited = new Promise((resolve) => {
      const end = () => {
        this.#isGone = true;
        for (const answer of this.#waiting.splice(0)) answer(GONE);
        resolve(GONE);
      };
      this.#perl.on('error', end).on('exit', end);
    });
  }

  /**
   * Holds the address for the whole seconds that remain until `expiresAtMs` (monotonic time). Returns false and does
   * nothing if less than a second remains.
   */
  async hold(shared: LeasedAddress, expiresAtMs: number): Promise<boolean> {
    const { clock, logger } = this.ports;
    const { address } = shared;
    const kernelMs = Number(process.hrtime.bigint()) / 1e6;
    const nowMs = clock.monotonic();
    const known = this.#leases.get(address);
    const lease = known && known.expiresAtMs > nowMs ? known : undefined;
    const shouldAnnounce = !lease || lease.announcements < ANNOUNCEMENTS || nowMs - lease.announcedMs >= REANNOUNCE_MS;
    const answer = await this.#sendCommand(shouldAnnounce ? 'tell' : 'hold', shared, kernelMs + expiresAtMs - nowMs);
    if (answer === 'late') return false;
    if (answer.startsWith('untold'))
      logger.warn({ address, answer }, 'failed to announce the virtual IP with gratuitous ARP');
    else if (answer !== '0') throw new Error(`failed to add the virtual IP ${address}: ${answer}`);
    if (!lease) logger.info({ address }, 'acquired the virtual IP');
    const announcement = shouldAnnounce
      ? { announcements: (lease?.announcements ?? 0) + 1, announcedMs: nowMs }
      : lease;
    this.#leases.set(address, { ...announcement, expiresAtMs });
    return true;
  }

  /** Resolves once the address is no longer assigned to this machine. */
  async releaseAddress(shared: LeasedAddress): Promise<void> {
    this.#leases.delete(shared.address);
    const answer = await this.#sendCommand('drop', shared, 0);
    if (answer !== '0' && answer !== NOT_FOUND)
      throw new Error(`failed to remove the virtual IP ${shared.address}: ${answer}`);
  }

  /** Addresses that are still held expire on their own. */
  close(): void {
    this.#perl.kill();
  }

  #sendCommand(
    what: string,
    { interface: device, address, prefixLength = 32 }: LeasedAddress,
    endMs: number,
  ): Promise<string> {
    if (this.#isGone) return Promise.resolve(GONE);
    return new Promise((resolve) => {
      this.#waiting.push(resolve);
      this.#perl.stdin.write(`${what} ${device} ${address} ${endMs.toFixed(3)} ${prefixLength}\n`);
    });
  }
}
