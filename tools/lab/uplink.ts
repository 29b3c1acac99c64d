/**
 * The uplink of a remote site in the lab. The site's machines share a bridge of their own, and all their other traffic
 * crosses a process that can delay, throttle, drop and count it (uplink-process.ts).
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import type { LabMachine } from './lab-machine.js';
import type { LabNetwork } from './lab-network.js';

/** Each condition applies to both directions. An empty object is a perfect link. */
export interface LinkConditions {
  /** Drops everything, without notifying either end. */
  readonly isCut?: boolean;
  readonly kilobitsPerSecond?: number;
  readonly roundTripMs?: number;
  /** The share of packets that are dropped at random, from 0 to 1. */
  readonly loss?: number;
  /** The only destination ports that the site may send to. Connections into the site are dropped. */
  readonly allowedPorts?: readonly number[];
  /** Makes it a plain link without NAT, which lets connections in. */
  readonly isOpen?: boolean;
}

/** Bytes offered to the link while it was not cut, including IP headers and retransmissions. */
export interface LinkTraffic {
  readonly upBytes: number;
  readonly downBytes: number;
  /** The sum of both directions by the remote port, such as `tcp/14222`. */
  readonly bytesByPort: Readonly<Record<string, number>>;
}

const script = fileURLToPath(new URL('./uplink-process.js', import.meta.url));

/** Node has no ioctl, so Perl opens the two TAP devices (TUNSETIFF) and passes on their descriptors. */
const OPEN_TAPS = String.raw`
  $^F = 255;
  my $site = shift;
  my @taps = map {
    open(my $tap, '+<', '/dev/net/tun') or die "failed to open /dev/net/tun: $!\n";
    ioctl($tap, 0x400454ca, my $request = pack('a16 s x22', "$site-$_", 0x1002)) or die "failed to create a TAP device: $!\n";
    $tap
  } qw(in out);
  exec @ARGV, $site, map { fileno $_ } @taps;
`;

let uplinks = 0;

export class Uplink {
  #lastRequest: Promise<unknown> = Promise.resolve();

  /** Moves the machines behind a new uplink. They stay there across reboots. `outside` is its upstream bridge. */
  static async start(
    network: Pick<LabNetwork, 'pid'>,
    machines: readonly Pick<LabMachine, 'attachTo'>[],
    outside = 'lab',
  ): Promise<Uplink> {
    const bridge = `site${++uplinks}`;
    const enter = `--net=/proc/${network.pid}/ns/net`;
    const child = spawn('nsenter', [enter, 'perl', '-e', OPEN_TAPS, bridge, process.execPath, script, outside], {
      detached: true, // Ctrl-C must reach only the lab, which stops its components in order.
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    const exited = once(child, 'exit').then(() => Promise.reject(new Error(`the uplink of ${bridge} has exited`)));
    exited.catch(() => {}); // Reported by the next request, if there is one.
    await Promise.race([once(child, 'message'), exited]);
    for (const machine of machines) machine.attachTo(bridge);
    return new Uplink(child, exited);
  }

  private constructor(
    private readonly child: ChildProcess,
    private readonly exited: Promise<never>,
  ) {}

  /** Replaces all conditions. */
  async set(conditions: LinkConditions): Promise<void> {
    await this.#request({ conditions });
  }

  /** Returns the traffic since the previous call. */
  takeTraffic(): Promise<LinkTraffic> {
    return this.#request({});
  }

  /** Idempotent. The uplink also stops when this process exits. */
  stop(): void {
    if (this.child.connected) this.child.disconnect();
  }

  #request(message: { conditions?: LinkConditions }): Promise<LinkTraffic> {
    const request = this.#lastRequest.then(async () => {
      this.child.send(message);
      const [traffic] = await Promise.race([once(this.child, 'message'), this.exited]);
      return traffic as LinkTraffic;
    });
    this.#lastRequest = request;
    return request;
  }
}
