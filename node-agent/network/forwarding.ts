/**
 * Adds iptables rules that accept forwarded pod traffic. Docker and firewalls drop forwarded packets by default, and a
 * packet must be accepted by every table, so Troupe's own nftables rules are not enough.
 */
import { findExecutable, runExecutable } from './executables.js';

/** Docker evaluates DOCKER-USER first and never modifies it. */
const CHAINS = ['DOCKER-USER', 'FORWARD'];

/** Each address family has its own executable. */
type Tables = 'iptables' | 'ip6tables';

type Rules = readonly (readonly string[])[];

const rulesOf = (pods: string): Rules => ['-s', '-d'].map((side) => [side, pods, '-j', 'ACCEPT']);

/**
 * Accepts all traffic on an interface that carries only pod traffic, including traffic relayed between other machines.
 */
const rulesOfInterface = (device: string): Rules => ['-i', '-o'].map((side) => [side, device, '-j', 'ACCEPT']);

/** Idempotent. Does nothing if iptables is not installed, since no iptables rule can then drop packets. */
export const addForwardRules = (pods: string, executable: Tables = 'iptables'): Promise<void> =>
  add(executable, rulesOf(pods));
export const removeForwardRules = (pods: string, executable: Tables = 'iptables'): Promise<void> =>
  remove(executable, rulesOf(pods));

/** Idempotent. */
export async function addInterfaceForwardRules(device: string): Promise<void> {
  for (const executable of ['iptables', 'ip6tables'] as const) await add(executable, rulesOfInterface(device));
}

export async function removeInterfaceForwardRules(device: string): Promise<void> {
  for (const executable of ['iptables', 'ip6tables'] as const) await remove(executable, rulesOfInterface(device));
}

async function add(executable: Tables, rules: Rules): Promise<void> {
  if (!findExecutable(executable)) return;
  await Promise.all(
    rules.map(async (rule) => {
      for (const chain of CHAINS) if (await change(executable, '-C', chain, rule)) return;
      for (const chain of CHAINS) if (await change(executable, '-I', chain, rule)) return;
    }),
  );
}

async function remove(executable: Tables, rules: Rules): Promise<void> {
  if (!findExecutable(executable)) return;
  for (const rule of rules) for (const chain of CHAINS) await change(executable, '-D', chain, rule);
}

/** `-w` waits for the lock, because other processes may be changing rules. */
const change = (executable: Tables, verb: string, chain: string, rule: readonly string[]): Promise<boolean> =>
  runExecutable(executable, ['-w', verb, chain, ...rule]).then(
    () => true,
    () => false,
  );
