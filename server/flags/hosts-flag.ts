/** `--hosts`, which selects a distributed cluster on one machine. */
import { InvalidArgumentError, Option } from 'commander';

/** More would share no more work without more shards. */
export const HOSTS_MAX = 16;

export const hostsOption = (): Option =>
  new Option(
    '--hosts <count>',
    'Run the distributed form on this machine: NATS, Redis, a gateway, this many hosts, and an agent for each node',
  ).argParser(parseHosts);

function parseHosts(text: string): number {
  if (!/^\d+$/.test(text) || Number(text) < 1 || Number(text) > HOSTS_MAX)
    throw new InvalidArgumentError(`Must be an integer from 1 to ${HOSTS_MAX}.`);
  return Number(text);
}
