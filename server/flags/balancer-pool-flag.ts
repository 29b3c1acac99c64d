/** Flags of the built-in load balancer, for every command that runs controllers. */
import { type Command, Option } from 'commander';
import { type BalancerSetting, parseBalancerPool } from '../../schemas/addresses/balancer-pool.js';
import { addToList } from './list-flag.js';

export interface BalancerPoolFlag {
  readonly loadBalancer?: 'on' | 'off' | undefined;
  readonly loadBalancerPool?: string;
}

export const withBalancerPool = (command: Command): Command =>
  command
    .addOption(
      new Option(
        '--load-balancer <switch>',
        'Built-in load balancer; off leaves LoadBalancer Services to another controller, such as MetalLB (default: on)',
      ).choices(['on', 'off']),
    )
    .option(
      '--load-balancer-pool <ranges>',
      "Unused addresses in the nodes' network for LoadBalancer Services, e.g. 192.168.1.240-192.168.1.250 (default: the nodes' addresses)",
      addToList,
    );

/** Returns undefined for the default, the nodes' own addresses. Throws a one-line Error for invalid flags. */
export function parseBalancerFlags({ loadBalancer, loadBalancerPool }: BalancerPoolFlag): BalancerSetting | undefined {
  if (loadBalancer === 'off' && loadBalancerPool !== undefined)
    throw new Error('--load-balancer-pool has no effect with --load-balancer off: remove one of the two flags');
  if (loadBalancer === 'off') return 'off';
  const pool = loadBalancerPool === undefined ? undefined : parseBalancerPool(loadBalancerPool);
  if (typeof pool === 'string') throw new Error(pool);
  return pool;
}
