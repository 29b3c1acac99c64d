/**
 * Loads Troupe's rules into a real kernel. Four network namespaces, removed after the test, hold the node, a pod, the
 * Services' endpoints and an external client.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { findSystemExecutable } from '../../../runtime/programs/find-executable.js';
import type { Frontend } from '../../../networking/services/frontends.js';
import type { PolicyCluster } from '../../reference/model/policy-cluster.js';
import {
  ENDPOINT_PORTS,
  EXTERNAL_ADDRESS,
  HOST_ENDPOINT,
  NODE_ADDRESS,
  OUTSIDER,
  POD,
  POD_ENDPOINTS,
} from './generated-services.js';
import type { PeerCommand } from './peer.js';
import { productPolicies } from './product-policies.js';
import { withIpv6 } from './with-ipv6.js';

/** Packets to this address are silently dropped. */
export const NOBODY = '192.0.2.77';

/** Returns the reason to skip a test, or undefined if this machine can run it. */
export function whyNoKernel(): string | undefined {
  if (process.geteuid?.() !== 0) return 'it takes root';
  const missing = ['nft', 'ip', 'unshare', 'perl'].filter((name) => findSystemExecutable(name) === undefined);
  return missing.length > 0 ? `no ${missing.join(', ')}` : undefined;
}

class Peer {
  readonly #process: ChildProcess;
  readonly #waiting = new Map<number, { resolve(said: unknown): void; reject(error: Error): void }>();
  #last = 0;

  constructor() {
    const script = fileURLToPath(new URL('peer.js', import.meta.url));
    this.#process = spawn('unshare', ['--net', process.execPath, script], { stdio: ['pipe', 'pipe', 'inherit'] });
    createInterface(this.#process.stdout!).on('line', (line) => {
      const { id, said, error } = JSON.parse(line) as { id: number; said?: unknown; error?: string };
      const waiting = this.#waiting.get(id);
      this.#waiting.delete(id);
      if (error === undefined) waiting?.resolve(said);
      else waiting?.reject(new Error(error));
    });
  }

  /** `unshare` execs its command, so the PID stays the same. */
  get pid(): number {
    return this.#process.pid!;
  }

  tell<T>(order: PeerCommand): Promise<T> {
    const id = ++this.#last;
    this.#process.stdin!.write(`${JSON.stringify({ id, order })}\n`);
    return new Promise<T>((resolve, reject) => {
      this.#waiting.set(id, { resolve: (said) => resolve(said as T), reject });
    });
  }

  end(): void {
    this.#process.stdin!.end();
  }
}

/** Adds the IPv6 equivalent of each `ip` command. */
const withBoth = (lines: readonly string[]): string[] =>
  lines.flatMap((line) => {
    const other = withIpv6(line).replace(/^route add (\S+ dev lo)$/, 'route add local $1');
    return other === line ? [line] : [line, line.startsWith('addr') ? `${other} nodad` : other];
  });

export class KernelNode {
  readonly #node = new Peer();
  readonly #ends = new Peer();
  readonly #clients = { inside: new Peer(), outside: new Peer() };

  static async open(): Promise<KernelNode> {
    const node = new KernelNode();
    await node.#join();
    return node;
  }

  async #join(): Promise<void> {
    const { inside, outside } = this.#clients;
    const client = (addresses: readonly string[], gateway: string) => [
      'link set lo up',
      ...addresses.map((address) => `addr add ${address}/24 dev eth0`),
      'link set eth0 up',
      `route add default via ${gateway}`,
    ];
    await Promise.all([inside, outside, this.#ends].map((peer) => peer.tell({ do: 'ip', lines: ['link set lo up'] })));
    const lines = [
      'link set lo up',
      `addr add ${HOST_ENDPOINT}/32 dev lo`,
      `link add name ends type veth peer name eth0 netns ${this.#ends.pid}`,
      'addr add 10.200.0.1/24 dev ends',
      'link set ends up',
      `link add name outer type veth peer name eth0 netns ${outside.pid}`,
      `addr add ${NODE_ADDRESS}/24 dev outer`,
      'link set outer up',
      `neigh add ${NOBODY} lladdr 02:00:00:00:00:01 dev outer nud permanent`,
      `link add name pod type veth peer name eth0 netns ${inside.pid}`,
      'addr add 10.200.1.1/24 dev pod',
      'link set pod up',
      'route add 10.96.0.0/16 dev lo',
      // The destination of this route does not matter: the node only has to forward these packets.
      `route add ${EXTERNAL_ADDRESS.replace(/\d+$/, '0/24')} dev lo`,
    ];
    await this.#node.tell({ do: 'ip', lines: withBoth(lines) });
    await outside.tell({ do: 'ip', lines: withBoth(client([OUTSIDER], NODE_ADDRESS)) });
    await inside.tell({ do: 'ip', lines: withBoth(client([POD], '10.200.1.1')) });
    await this.#ends.tell({ do: 'ip', lines: withBoth(client(POD_ENDPOINTS, '10.200.0.1')) });
    await this.#node.tell({ do: 'forward' });
    await this.#node.tell({ do: 'listen', addresses: [HOST_ENDPOINT], ports: ENDPOINT_PORTS });
    await this.#ends.tell({ do: 'listen', addresses: POD_ENDPOINTS, ports: ENDPOINT_PORTS });
    await outside.tell({ do: 'listen', addresses: [], ports: ENDPOINT_PORTS });
  }

  load(fronts: readonly Frontend[]): Promise<void> {
    return this.#node.tell({ do: 'load', fronts });
  }

  /** The first call loads all policies, and later calls apply diffs. */
  guard(cluster: PolicyCluster): Promise<void> {
    return this.#node.tell({ do: 'guard', ...productPolicies(cluster) });
  }

  /** `left` lists removed endpoints, such as `10.200.0.10:9001`. */
  endFlows(fronts: readonly Frontend[], left: readonly string[] = []): Promise<number> {
    return this.#node.tell({ do: 'end flows', fronts, left });
  }

  /** Returns the endpoint that responded, `refused` or `dropped`. */
  dial(side: 'inside' | 'outside', address: string, port: number, waitMs: number, from?: number): Promise<string> {
    return this.#clients[side].tell({ do: 'dial', address, port, waitMs, from });
  }

  askByUdp(address: string, port: number, from: number): Promise<string> {
    return this.#clients.inside.tell({ do: 'ask by UDP', address, port, from });
  }

  end(): void {
    for (const peer of [this.#node, this.#ends, this.#clients.inside, this.#clients.outside]) peer.end();
  }
}
