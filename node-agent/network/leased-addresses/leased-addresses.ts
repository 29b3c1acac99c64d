/**
 * Addresses with an owner and an end: those of the store, of the API, of load balancers and of Gateways. The kernel takes each back by itself from a machine whose programs are gone,
 * frozen or cut off. Who may have one, and until when, is for the caller to know.
 */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import type { Clock } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import type { VirtualIp } from '../../../schemas/fleet/machines.js';
import { programPath } from '../machine-program.js';
import { addressProgram } from './address-program.js';

interface Lease {
  readonly endMs: number;
  readonly timesTold: number;
  readonly toldMs: number;
}

const GONE = 'perl has ended, which holds addresses';
/** The kernel's word for an address that isn't there. */
const NOT_THERE = '99';
/** The network is told with so many of the first renewals, since somebody may miss one, and now and then after that. */
const TELL_TIMES = 3;
const TELL_AGAIN_MS = 10_000;

export class LeasedAddresses {
  readonly #perl: ChildProcessByStdio<Writable, Readable, null>;
  readonly #waiting: ((answer: string) => void)[] = [];
  readonly #leases = new Map<string, Lease>();
  #isGone = false;
  /** Resolves with the reason when nothing can be held any more. */
  readonly ended: Promise<string>;

  constructor(private readonly ports: { readonly clock: Clock; readonly logger: Logger }) {
    this.#perl = spawn(programPath('perl') ?? 'perl', addressProgram(), { stdio: ['pipe', 'pipe', 'inherit'] });
    createInterface(this.#perl.stdout).on('line', (line) => this.#waiting.shift()?.(line));
    this.#perl.stdin.on('error', () => {}); // The end of the process says it, too.
    this.ended = new Promise((resolve) => {
      const end = () => {
        this.#isGone = true;
        for (const answer of this.#waiting.splice(0)) answer(GONE);
        resolve(GONE);
      };
      this.#perl.on('error', end).on('exit', end);
    });
  }

  /** This machine has it for the whole seconds that are left until `endMs` of the clock's monotonic time. Does nothing where there is none, and says whether it was done. */
  async hold(shared: VirtualIp, endMs: number): Promise<boolean> {
    const { clock, logger } = this.ports;
    const { address } = shared;
    const kernelMs = Number(process.hrtime.bigint()) / 1e6;
    const nowMs = clock.monotonic();
    const known = this.#leases.get(address);
    const lease = known && known.endMs > nowMs ? known : undefined;
    const tells = !lease || lease.timesTold < TELL_TIMES || nowMs - lease.toldMs >= TELL_AGAIN_MS;
    const answer = await this.#ask(tells ? 'tell' : 'hold', shared, kernelMs + endMs - nowMs);
    if (answer === 'late') return false;
    if (answer.startsWith('untold')) logger.warn({ address, answer }, 'the network was not told where it is');
    else if (answer !== '0') throw new Error(`the kernel refuses ${address}: ${answer}`);
    if (!lease) logger.info({ address }, 'this machine has the address now');
    const told = tells ? { timesTold: (lease?.timesTold ?? 0) + 1, toldMs: nowMs } : lease;
    this.#leases.set(address, { ...told, endMs });
    return true;
  }

  /** Resolves when this machine doesn't have it. */
  async giveBack(shared: VirtualIp): Promise<void> {
    this.#leases.delete(shared.address);
    const answer = await this.#ask('drop', shared, 0);
    if (answer !== '0' && answer !== NOT_THERE) throw new Error(`the kernel keeps ${shared.address}: ${answer}`);
  }

  /** What is held runs out by itself. */
  close(): void {
    this.#perl.kill();
  }

  #ask(what: string, { interface: device, address }: VirtualIp, endMs: number): Promise<string> {
    if (this.#isGone) return Promise.resolve(GONE);
    return new Promise((resolve) => {
      this.#waiting.push(resolve);
      this.#perl.stdin.write(`${what} ${device} ${address} ${endMs.toFixed(3)}\n`);
    });
  }
}
