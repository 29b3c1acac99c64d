/** The series of a host: commits, mailboxes and, in a multi-process cluster, shards and leases. */
import { counter, type Family, gauge, point } from '../../runtime/metrics/prometheus-text.js';
import type { HostReport, ShardReport } from '../../schemas/messages/admin.js';
import type { GroupCommit } from '../../runtime/host/group-commit.js';
import type { ResourceHost } from '../../runtime/host/resource-host.js';
import type { MetricsRegistry } from '../../runtime/metrics/metrics-registry.js';

const BUCKETS_SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10];

export function addWriteSeries(registry: MetricsRegistry, commits: GroupCommit, resources: ResourceHost): void {
  const help = 'The time to commit one batch of writes durably.';
  const seconds = registry.histogram('troupe_commit_duration_seconds', help, BUCKETS_SECONDS);
  commits.startTimer = () => {
    const startedMs = performance.now();
    return () => seconds.observe((performance.now() - startedMs) / 1000);
  };
  registry.collect(() => [
    counter('troupe_commits_total', 'Revisions that this host has committed.', [point(commits.commits)]),
    gauge('troupe_pending_requests', 'Requests that resource actors have not yet answered.', [
      point(resources.pending),
    ]),
  ]);
}

export function shardSeries({ types, mayAct, leasesLost, living, claimed }: HostReport): Family[] {
  const byType = (read: (shard: ShardReport) => number) =>
    types
      .filter(({ shards }) => shards.length > 0)
      .map(({ type, shards }) =>
        point(
          shards.reduce((sum, shard) => sum + read(shard), 0),
          { type },
        ),
      );
  return [
    gauge('troupe_host_lease_held', 'Whether this host holds its lease.', [point(Number(mayAct))]),
    counter('troupe_host_leases_lost_total', 'Leases that expired before they were renewed.', [point(leasesLost)]),
    gauge('troupe_hosts', 'The live hosts that this host knows of.', [point(living.length)]),
    counter('troupe_shards_claimed_total', 'Shards that this host has claimed.', [point(claimed)]),
    gauge(
      'troupe_shards_owned',
      'Shards that this host owns.',
      byType(() => 1),
    ),
    gauge(
      'troupe_shards',
      'Shards in the cluster.',
      types.map(({ type, slots }) => point(slots, { type })),
    ),
    gauge(
      'troupe_mailbox_messages',
      'Messages or keys that wait for an actor or controller.',
      byType(({ waiting }) => waiting),
    ),
    gauge(
      'troupe_actor_restarts',
      'Restarts of the actors that are currently active.',
      byType(({ restarts }) => restarts),
    ),
  ];
}
