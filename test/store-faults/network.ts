/** A bridge in this process's network namespace, and machines that are network namespaces attached to it. */
import { spawnSync } from 'node:child_process';

export const outsideAddress = '10.77.0.254';
export const storeAddress = '10.77.0.100';
export const machineAddress = (number: number): string => `10.77.0.${number}`;

export function makeNetwork(): void {
  run('mount -t tmpfs tmpfs /run');
  run('ip link set lo up');
  run('ip link add lab type bridge');
  run(`ip address add ${outsideAddress}/24 dev lab`);
  run('ip link set lab up');
}

export function addMachine(name: string, address: string): void {
  run(`ip netns add ${name}`);
  run(`ip link add ${name} type veth peer name eth0 netns ${name}`);
  run(`ip link set ${name} master lab up`);
  run(`ip -n ${name} address add ${address}/24 dev eth0`);
  run(`ip -n ${name} link set eth0 up`);
  run(`ip -n ${name} link set lo up`);
  // Otherwise the machine forwards packets for an address that it no longer holds, which hides a missing ARP
  // announcement.
  run(`ip netns exec ${name} sh -c echo\t0>/proc/sys/net/ipv4/ip_forward`);
}

/**
 * More specific than the subnet route, so blackholing them drops all outbound packets while inbound packets still
 * arrive.
 */
const ranges = ['10.77.0.0/25', '10.77.0.128/25'];

export const unplug = (name: string): void => run(`ip link set ${name} nomaster`);
export const plug = (name: string): void => run(`ip link set ${name} master lab`);
export const silence = (name: string): void =>
  ranges.forEach((range) => run(`ip -n ${name} route add blackhole ${range}`));
export const giveVoice = (name: string): void =>
  ranges.forEach((range) => run(`ip -n ${name} route del blackhole ${range}`));

export function run(line: string): void {
  const [program = '', ...args] = line.split(' ').map((word) => word.replaceAll('\t', ' '));
  const { status, stderr, error } = spawnSync(program, args, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${line}: ${stderr || error?.message}`);
}
