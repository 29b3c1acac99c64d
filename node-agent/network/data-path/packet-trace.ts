/**
 * Finds the rule that drops a test pod's packets, with the kernel's own tracing. It sees all of nftables, which includes
 * iptables on most systems.
 */
import { createInterface } from 'node:readline';
import { findSystemExecutable } from '../../../runtime/programs/find-executable.js';
import { type Child, type Pipes, startProgram } from '../../../runtime/programs/start-program.js';
import type { ServiceEndpoint } from '../../../networking/services/choose-endpoints.js';
import type { ProbeLink } from '../pod-links.js';

export interface DroppedPacket {
  /** `address:port`, before DNAT. */
  readonly source: string;
  readonly destination: string;
  readonly family: string;
  readonly table: string;
  readonly chain: string;
  /** Undefined if the chain's policy dropped the packet. */
  readonly rule: string | undefined;
}

const TABLE_PREFIX = 'troupe_trace_';
const DROPS_MAX = 100;
const RULE_CHARS_MAX = 200;
/** Both processes exit when the input closes. The table has an owner, so the kernel removes it with its process. */
const SCRIPT = '"$0" --handle monitor trace & "$0" --interactive >/dev/null; kill $!';

/** Reads the output of `nft monitor trace`. */
class TraceReader {
  readonly drops: DroppedPacket[] = [];
  /** The kernel reuses trace ids, so each entry is the latest packet with its id. */
  readonly #packets = new Map<string, Pick<DroppedPacket, 'source' | 'destination'>>();

  get hasPackets(): boolean {
    return this.#packets.size > 0;
  }

  read(line: string): void {
    const [, id = '', family = '', table = '', chain = '', event = ''] =
      /^trace id (\w+) (\w+) (\S+) (\S+) (.*)/.exec(line.trim()) ?? [];
    if (table.startsWith(TABLE_PREFIX) && event.startsWith('packet:')) {
      const field = (name: string) => new RegExp(` ${name} (\\S+)`).exec(event)?.[1];
      const [source, destination] = ['s', 'd'].map((side) => `${field(`ip ${side}addr`)}:${field(`${side}port`)}`);
      this.#packets.set(id, { source: source!, destination: destination! });
    }
    const [isDrop, rule] = /^(?:policy drop|rule (.*) \(verdict drop\))/.exec(event) ?? [];
    const packet = this.#packets.get(id);
    if (isDrop && packet && this.drops.length < DROPS_MAX)
      this.drops.push({ ...packet, family, table, chain, rule: rule?.slice(0, RULE_CHARS_MAX) });
  }

  /** Returns the first dropped packet to or from one of these addresses. */
  find(peers: readonly ServiceEndpoint[]): DroppedPacket | undefined {
    const names = peers.map(({ address, port }) => `${address}:${port}`);
    return (
      this.drops.find(({ destination }) => destination === names[0]) ??
      this.drops.find(({ source }) => names.includes(source))
    );
  }
}

export class PacketTrace extends TraceReader {
  readonly #child: Child<Pipes>;
  readonly #closed: Promise<unknown>;

  /** Finds nothing on a kernel without tracing or table owners (before Linux 5.12). */
  constructor({ address, device }: ProbeLink) {
    super();
    this.#child = startProgram('/bin/sh', ['-c', SCRIPT, findSystemExecutable('nft') ?? 'nft'], {
      env: { HOME: '/nonexistent' },
    });
    this.#closed = new Promise((resolve) => this.#child.once('close', resolve).once('error', resolve));
    createInterface({ input: this.#child.stdout }).on('line', (line) => this.read(line));
    this.#child.stderr.resume();
    const rules = ['saddr', 'daddr'].map((side) => `ip ${side} ${address} meta nftrace set 1;`).join(' ');
    const chains = ['prerouting', 'output'].map(
      (hook) => `chain trace_${hook} { type filter hook ${hook} priority -1000; ${rules} };`,
    );
    this.#child.stdin.on('error', () => {}); // nft has exited, so there is no trace.
    this.#child.stdin.write(`table ip ${TABLE_PREFIX}${device} { flags owner; ${chains.join(' ')} }\n`);
  }

  /** Resolves once all output has been read. */
  async stop(): Promise<void> {
    this.#child.stdin.end();
    await this.#closed;
  }
}
