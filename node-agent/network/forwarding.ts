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
export const addForwardRules = (pods: string, program: Tables = 'iptables'): Promise<void> =>
  add(program, rulesOf(pods));
export const removeForwardRules = (pods: string, program: Tables = 'iptables'): Promise<void> =>
  remove(program, rulesOf(pods));

/** Idempotent. */
export async function addInterfaceForwardRules(device: string): Promise<void> {
  for (const program of ['iptables', 'ip6tables'] as const) await add(program, rulesOfInterface(device));
}

export async function removeInterfaceForwardRules(device: string): Promise<void> {
  for (const program of ['iptables', 'ip6tables'] as const) await remove(program, rulesOfInterface(device));
}

async function add(program: Tables, rules: Rules): Promise<void> {
  if (!findExecutable(program)) return;
  await Promise.all(
    rules.map(async (rule) => {
      for (const chain of CHAINS) if (await change(program, '-C', chain, rule)) return;
      for (const chain of CHAINS) if (await change(program, '-I', chain, rule)) return;
    }),
  );
}

async function remove(program: Tables, rules: Rules): Promise<void> {
  if (!findExecutable(program)) return;
  for (const rule of rules) for (const chain of CHAINS) await change(program, '-D', chain, rule);
}

/** `-w` waits for the lock, because other processes may be changing rules. */
const change = (program: Tables, verb: string, chain: string, rule: readonly string[]): Promise<boolean> =>
  runExecutable(program, ['-w', verb, chain, ...rule]).then(
    () => true,
    () => false,
  );
