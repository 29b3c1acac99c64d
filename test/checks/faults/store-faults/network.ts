/**
 * The network in this process's namespace, and machines that are network namespaces attached to it: a cloud's routed
 * subnets, or one Ethernet on which a virtual IP can move.
 */
import { spawnSync } from 'node:child_process';
import { CLOUD_MTU, cloudRouterScript, cloudSubnet } from '../../../../tools/lab/cloud-network.js';
import { Uplink } from '../../../../tools/lab/uplink.js';

export const storeAddress = '10.250.0.100';
/** Each machine's link adds half of this in each direction. */
export const DELAY_MS = 20;

/**
 * More specific than the routes to other machines, so blackholing them drops all outbound packets while inbound packets
 * still arrive.
 */
const ranges = ['10.250.0.0/25', '10.250.0.128/25', '10.250.0.0/16'];

export function makeNetwork(machines: number, isCloud: boolean): void {
  run('mount -t tmpfs tmpfs /run');
  run('ip link set lo up');
  if (isCloud) return runProgram('sh', ['-c', cloudRouterScript(machines)]);
  run('ip link add lab type bridge');
  run('ip address add 10.250.0.254/24 dev lab');
  run('ip link set lab up');
}

/** One machine's namespace and its link. */
export class MachineNetwork {
  readonly address: string;
  readonly #directBridge: string;
  #slowBridge: string | undefined;
  #bridge: string;

  constructor(
    readonly name: string,
    number: number,
    isCloud: boolean,
  ) {
    const subnet = isCloud ? cloudSubnet(number) : undefined;
    this.address = subnet?.address ?? `10.250.0.${number}`;
    this.#bridge = this.#directBridge = subnet?.bridge ?? 'lab';
    run(`ip netns add ${name}`);
    run(`ip link add ${name} up type veth peer name eth0 netns ${name}`);
    this.plug();
    run(`ip -n ${name} address add ${this.address}/${subnet ? 32 : 24} dev eth0`);
    run(`ip -n ${name} link set eth0 ${subnet ? `mtu ${CLOUD_MTU} ` : ''}up`);
    run(`ip -n ${name} link set lo up`);
    if (subnet) run(`ip -n ${name} route add default via ${subnet.router} dev eth0 onlink`);
    // Otherwise the machine forwards packets for an address that it no longer holds, which hides a missing ARP
    // announcement.
    runProgram('ip', ['netns', 'exec', name, 'sh', '-c', 'echo 0 > /proc/sys/net/ipv4/ip_forward']);
  }

  unplug(): void {
    run(`ip link set ${this.name} nomaster`);
  }

  plug(): void {
    run(`ip link set ${this.name} master ${this.#bridge}`);
  }

  silence(): void {
    for (const range of ranges) run(`ip -n ${this.name} route add blackhole ${range}`);
  }

  giveVoice(): void {
    for (const range of ranges) run(`ip -n ${this.name} route del blackhole ${range}`);
  }

  async setDelayed(isDelayed: boolean): Promise<void> {
    if (isDelayed && this.#slowBridge === undefined) {
      const attachTo = (bridge: string): void => void (this.#slowBridge = bridge);
      const uplink = await Uplink.start({ pid: process.pid }, [{ attachTo }], this.#directBridge);
      await uplink.set({ roundTripMs: DELAY_MS, isOpen: true });
    }
    this.#bridge = isDelayed ? this.#slowBridge! : this.#directBridge;
    this.plug();
  }

  extendLease(port: number, ms: number): void {
    const set = 'ip troupe-store leased';
    const script = `flush set ${set}; add element ${set} { ${port} timeout ${Math.round(ms)}ms }`;
    runProgram('ip', ['netns', 'exec', this.name, 'nft', script]);
  }

  /** Like a firewall that is reloaded. Its own NAT keeps the kernel translating established connections. */
  flushRules(): void {
    const chains = ['prerouting', 'output'].map(
      (hook) => `chain ${hook} { type nat hook ${hook} priority 0; tcp dport 1 dnat to :2; };`,
    );
    runProgram('ip', ['netns', 'exec', this.name, 'nft', `flush ruleset; table ip firewall { ${chains.join(' ')} }`]);
  }
}

function run(line: string): void {
  const [program = '', ...args] = line.split(' ');
  runProgram(program, args);
}

function runProgram(program: string, args: readonly string[]): void {
  // On npm's PATH, nft is an unrelated JavaScript tool.
  const env = { ...process.env, PATH: `/usr/sbin:/sbin:${process.env['PATH']}` };
  const { status, stderr, error } = spawnSync(program, args, { encoding: 'utf8', env });
  if (status !== 0) throw new Error(`${program} ${args.join(' ')}: ${stderr || error?.message}`);
}
