/**
 * This machine's end of the ways to machines that no other way leads to, such as those that can only dial out (WireGuard). One interface carries the pods of both families. Its key
 * is made by the machine's own program, and never leaves it: it lives as long as the interface does.
 */
import type { Clock } from '../../../runtime/process/clock.js';
import type { IpFamily } from '../../../schemas/go/ip-address.js';
import { letInterfacePass } from '../forwarding.js';
import { programPath, runProgram } from '../machine-program.js';
import {
  LivingPeers,
  leadersIn,
  peerChanges,
  type SealedPeer,
  type SealedPeers,
  WIREGUARD_PORT,
} from './wireguard-peers.js';

/** What it adds to each packet, beyond what a tunnel does. */
const MORE_BYTES = 10;

export class Wireguard {
  readonly #wanted = new Map<IpFamily, SealedPeers>();
  readonly #living = new LivingPeers();
  #isUp = false;

  private constructor(
    private readonly device: string,
    /** By which others know this machine. */
    readonly key: string,
    private readonly mtuBytes: number,
    private readonly clock: Clock,
  ) {}

  /** Undefined where the machine has no WireGuard. That of an earlier agent carries connections, and stays. */
  static async open(device: string, mtuBytes: number, clock: Clock): Promise<Wireguard | undefined> {
    if (!programPath('wg')) return undefined;
    const key = (await keyOf(device)) ?? (await make(device).then(() => keyOf(device), ignored));
    return key === undefined ? undefined : new Wireguard(device, key, mtuBytes - MORE_BYTES, clock);
  }

  /** Range of pods → the key of the machine that an earlier agent reached them by. */
  async left(): Promise<ReadonlyMap<string, string>> {
    return leadersIn(await runProgram('wg', ['show', this.device, 'dump']));
  }

  /** Leads to these machines, for pods of one family. Answers the keys of those that are reached. */
  async lead(family: IpFamily, peers: SealedPeers): Promise<ReadonlySet<string>> {
    const before = this.#wanted.get(family);
    this.#wanted.set(family, peers);
    if (before?.size === 0 && peers.size === 0) return new Set();
    const dump = await runProgram('wg', ['show', this.device, 'dump']);
    const nowS = this.clock.now() / 1_000;
    const changes = peerChanges(dump, this.#all(), nowS);
    if (changes.length > 0) await runProgram('wg', ['set', this.device, ...changes]);
    if (peers.size > 0) await this.#up();
    return this.#living.in(dump, nowS);
  }

  /** Until then the machine doesn't listen. */
  async #up(): Promise<void> {
    if (this.#isUp) return;
    await runProgram('ip', ['link', 'set', this.device, 'mtu', String(this.mtuBytes), 'up']);
    await letInterfacePass(this.device);
    this.#isUp = true;
  }

  #all(): SealedPeers {
    const all = new Map<string, SealedPeer>();
    for (const peers of this.#wanted.values())
      for (const [key, { machine, ranges }] of peers)
        all.set(key, { machine, ranges: [...(all.get(key)?.ranges ?? []), ...ranges] });
    return all;
  }
}

const ignored = () => undefined;

async function keyOf(device: string): Promise<string | undefined> {
  const shown = await runProgram('wg', ['show', device, 'public-key']).catch(() => '');
  return /^\S+=$/m.exec(shown)?.[0];
}

/** In the kernel, or else by Debian's `wireguard-go`. */
async function make(device: string): Promise<void> {
  await runProgram('ip', ['link', 'del', device]).catch(ignored); // An agent may have died halfway.
  const inKernel = ['link', 'add', 'name', device, 'type', 'wireguard'];
  await runProgram('ip', inKernel).catch(() => runProgram('wireguard-go', [device]));
  // `wg` reads keys from files alone.
  const command = 'wg genkey | wg set "$0" private-key /dev/stdin listen-port "$1"';
  await runProgram('sh', ['-c', command, device, String(WIREGUARD_PORT)]);
}
