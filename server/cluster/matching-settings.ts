/** The flags that apply only if all hosts have the same, because any host may run a controller or commit a write. Pure. */
import { createHash } from 'node:crypto';
import type { SchedulerConfiguration } from '../../actors/scheduler/profiles/default-profile.js';
import type { HostAnnouncement } from '../../schemas/messages/hosts.js';
import type { BalancerPoolFlag } from '../flags/balancer-pool-flag.js';
import type { ImagePullsFlag } from '../flags/image-pulls-flag.js';
import type { NodeGraceFlag } from '../flags/node-grace-flag.js';
import type { PodRangeFlags } from '../flags/pod-range-flags.js';
import type { ClusterOptions } from './settings.js';

type Settings = Readonly<Record<string, string>>;

const digestOf = (value: object): string =>
  `a configuration with the digest ${createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 8)}`;

export function matchingSettingsOf(
  flags: PodRangeFlags &
    BalancerPoolFlag &
    NodeGraceFlag &
    ImagePullsFlag &
    Partial<Pick<ClusterOptions, 'durability' | 'replicas'>>,
  scheduler: SchedulerConfiguration | undefined,
): Settings {
  const values = {
    '--durability': flags.durability,
    '--replicas': flags.replicas,
    '--cluster-cidr': flags.clusterCidr,
    '--node-cidr-mask-size': flags.nodeCidrMaskSize,
    '--load-balancer': flags.loadBalancer,
    '--load-balancer-pool': flags.loadBalancerPool,
    '--node-monitor-grace-period': flags.nodeMonitorGracePeriod,
    '--max-concurrent-image-pulls': flags.maxConcurrentImagePulls,
    '--scheduler-config or --rebalance': scheduler && digestOf(scheduler),
  };
  return Object.fromEntries(
    Object.entries(values).flatMap(([flag, value]) => (value === undefined ? [] : [[flag, String(value)]])),
  );
}

/** Returns a warning for each flag that differs. A difference is normal while hosts restart one by one to change it. */
export function describeMismatches(own: Settings, peers: readonly HostAnnouncement[]): string[] {
  const warnings = new Map<string, string>();
  for (const { host, settings } of peers)
    for (const flag of settings ? Object.keys({ ...own, ...settings }) : [])
      if (own[flag] !== settings![flag])
        warnings.set(
          flag,
          `Warning: ${flag} is ${own[flag] ?? 'not set'} here, but ${settings![flag] ?? 'not set'} on host ${host}. Either may apply until all hosts have the same.`,
        );
  return [...warnings.values()];
}
