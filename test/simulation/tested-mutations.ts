/**
 * Mutations of rules that simulations seldom or never see, such as those about CPU time, memory, V8 or a real Redis. A
 * test file must detect each.
 */
import type { Mutation } from './mutations.js';
import { chaosMutations } from './chaos-mutations.js';
import { pauseMutations } from './pause-mutations.js';
import { stackCommandMutations } from './stack-command-mutations.js';
import { stackUpdateMutations } from './stack-update-mutations.js';
import { stackServiceMutations } from './stack-service-mutations.js';
import { snapshotMutations } from './snapshot-mutations.js';
import { testedHealingMutations } from './healing/healing-mutations.js';
import { testedNeighborMutations } from './neighbors/neighbor-mutations.js';
import { testedReplacementMutations } from './replacement/replacement-mutations.js';
import { backupCommandMutations } from './backups/command-mutations.js';
import { restoreMutations } from './restore-mutations.js';
import { nodeJobMutations } from './node-job-mutations.js';
import { testedBackupMutations } from './backups/backup-mutations.js';

export interface TestedMutation extends Mutation {
  /** Relative to `test/`, without `.test.ts`. */
  readonly test: string;
}

const GAP_WAIT = { module: 'runtime/views/gap-wait.js', test: 'unit/runtime/views/gap-wait' };
const VIEWS = { module: 'runtime/views/live-views.js', test: 'unit/runtime/views/slow-process' };
const HEAP_LIMIT = { module: 'cli/heap-limit.js', test: 'integration/commands/heap-limit' };

export const testedMutations: readonly TestedMutation[] = [
  ...chaosMutations,
  ...pauseMutations,
  ...stackCommandMutations,
  ...stackUpdateMutations,
  ...snapshotMutations,
  ...stackServiceMutations,
  ...testedHealingMutations,
  ...testedNeighborMutations,
  {
    name: 'distributed: a node stays off after its fault has ended',
    test: 'unit/fleet/distributed/part-faults',
    module: 'fleet/distributed/part-faults.js',
    find: 'this.deps.parts.release(active.fault.name)',
    replace: 'undefined',
  },
  {
    name: 'distributed: a part that has exited is shown as running',
    test: 'unit/fleet/distributed/part-faults',
    module: 'fleet/distributed/parts.js',
    find: "setState('restarting');",
    replace: '',
  },
  ...testedReplacementMutations,
  ...backupCommandMutations,
  { ...GAP_WAIT, name: 'a late host does not extend the wait for gaps', find: 'nowMs + REMEMBER_MS', replace: 'nowMs' },
  { ...GAP_WAIT, name: 'the wait for gaps stays extended', find: 'nowMs + REMEMBER_MS', replace: 'Infinity' },
  { ...GAP_WAIT, name: 'the wait for gaps has no limit', find: ', WAIT_MAX_MS)', replace: ')' },
  {
    ...HEAP_LIMIT,
    name: "the user's heap limit is ignored",
    find: 'if (LIMIT_FLAG',
    replace: 'if (false && LIMIT_FLAG',
  },
  { ...HEAP_LIMIT, name: "a worker's heap limit is ignored", find: '--max-old-space-size=0', replace: '' },
  {
    name: "the scheduler's host gets as many namespaces as the others",
    module: 'runtime/shards/placement.js',
    test: 'unit/runtime/shards/placement',
    find: 'count * SCHEDULER_COST',
    replace: '0',
  },
  ...restoreMutations,
  ...nodeJobMutations,
  ...testedBackupMutations,
  { ...VIEWS, name: 'a large view is filled in one turn', find: '?? FILL_AT_ONCE_MAX', replace: '?? Infinity' },
  { ...VIEWS, name: 'filling a view undoes a change', find: 'this.#source.get(entry.key) === entry', replace: 'true' },
  {
    name: "a process takes its own stall for the store's",
    module: 'runtime/views/newest-reader.js',
    test: VIEWS.test,
    find: 'TIMEOUT_STEP_MS = 250',
    replace: 'TIMEOUT_STEP_MS = 2_000',
  },
  {
    name: 'slow snapshots share one turn',
    module: 'actors/node-links/registration-admission.js',
    test: 'unit/actors/node-links/registration-admission',
    find: '>= SNAPSHOTS_MS_PER_TURN_MAX',
    replace: '>= Infinity',
  },
  {
    name: 'caches on demand: a new cache trusts a store that its predecessor knew to be replaced',
    module: 'runtime/views/change-feeds.js',
    test: 'unit/runtime/views/cache-release',
    find: 'this.directReads.seenGeneration(type)',
    replace: '0',
  },
  {
    name: 'every hello starts another wake',
    module: 'actors/node-links/node-link-activator.js',
    test: 'unit/actors/node-links/node-link-activator',
    find: 'this.#waking.has(node)',
    replace: 'false',
  },
  {
    name: 'a host that was the only one follows all routes for good',
    module: 'runtime/views/routed-type.js',
    test: 'unit/runtime/views/routed-type',
    find: 'else if (this.#needed() !== this.#current)',
    replace: 'else if (false)',
  },
  {
    name: 'a load of routes brings back an object that was deleted meanwhile',
    module: 'runtime/views/route-changes.js',
    test: 'unit/runtime/views/route-changes',
    find: '!this.#changed.has(key) &&',
    replace: '',
  },
  {
    name: 'a load of routes runs ahead of the feed',
    module: 'runtime/views/route-changes.js',
    test: 'unit/runtime/views/route-changes',
    find: 'revision <= this.#startRevision &&',
    replace: '',
  },
  {
    name: 'a load of routes goes on after the whole cache was reloaded',
    module: 'runtime/views/route-changes.js',
    test: 'unit/runtime/views/route-changes',
    find: 'if (this.#isOvertaken)',
    replace: 'if (false)',
  },
  {
    name: 'a load of routes accepts the objects of a replaced server',
    module: 'runtime/views/route-changes.js',
    test: 'unit/runtime/views/route-changes',
    find: 'newest.raiseDue || newest.storeGeneration !== storeGeneration || newest.revision < this.#startRevision',
    replace: 'false',
  },
  {
    name: 'a list of one namespace applies the changes of others',
    module: 'runtime/views/namespace-lists.js',
    test: 'unit/runtime/views/namespace-lists',
    find: 'read.entries.map(mask)',
    replace: 'read.entries',
  },
  {
    name: 'lists of one namespace never give way to the cache',
    module: 'runtime/views/namespace-lists.js',
    test: 'unit/runtime/views/namespace-lists',
    find: 'return spent < counts.total;',
    replace: 'return true;',
  },
  {
    name: 'an index is used after a commit that did not update it',
    module: 'runtime/snapshots/redis/index-scripts.js',
    test: 'contract/redis-index',
    find: 'state[1] == position(gen, rev)',
    replace: 'state[1]',
  },
  {
    name: 'the build of an index goes on after a restart of the store',
    module: 'runtime/snapshots/redis/index-scripts.js',
    test: 'contract/redis-index',
    find: ' or known[2] ~= ARGV[3]',
    replace: '',
  },
  {
    name: 'a bind does not reach the index',
    module: 'runtime/snapshots/redis/index-members.js',
    test: 'contract/redis-index',
    find: 'return expected ? ofNode :',
    replace: 'return expected ? [] :',
  },
  {
    name: 'survivors exchange shards during a takeover',
    module: 'runtime/shards/shard-claims.js',
    test: 'simulation/takeover',
    find: 'owner !== membership.host && owner === placement.hostOf(recentHosts, type, slot)',
    replace: 'false',
  },
  {
    name: 'all controllers scan a large view in one turn',
    module: 'runtime/reconcile/scan-gate.js',
    test: VIEWS.test,
    find: '>= SCANS_MS_PER_TURN',
    replace: '>= Infinity',
  },
  {
    name: 'an auctioneer awards pods before its recovery hold',
    module: 'actors/scheduler/auction/recovery-hold.js',
    test: 'unit/actors/scheduler/auction/recovery-hold',
    find: '#isActive = true',
    replace: '#isActive = false',
  },
  {
    name: 'binds in flight are not bounded',
    module: 'actors/scheduler/bidding/bind-window.js',
    test: 'unit/actors/scheduler/bind-window',
    find: 'Limiter(IN_FLIGHT_MAX)',
    replace: 'Limiter(Infinity)',
  },
  {
    name: "one namespace's binds take all places",
    module: 'actors/scheduler/bidding/bind-window.js',
    test: 'unit/actors/scheduler/bind-window',
    find: 'Limiter(PER_NAMESPACE_MAX)',
    replace: 'Limiter(Infinity)',
  },
  {
    name: 'a busy process drops its connection to NATS',
    module: 'bus/nats/pinger.js',
    test: 'unit/bus/nats/pinger',
    find: 'receivedBytes() === before',
    replace: 'true',
  },
  {
    name: 'a node joins a reserved site without its taint',
    module: 'actors/node-links/sites/site-link.js',
    test: 'unit/schemas/site-reservation',
    find: 'await this.deps.sites.freshSite(site)',
    replace: 'undefined',
  },
  {
    name: 'any node affinity opens a reserved site',
    module: 'schemas/sites/reservation.js',
    test: 'unit/schemas/site-reservation',
    find: 'terms.every(namesNodes)',
    replace: 'true',
  },
  {
    name: 'the standby DNS server misses changes of the records',
    module: 'node-agent/dns/standby/holder.js',
    test: 'integration/network/dns-standby',
    find: 'feed.onChange(send)',
    replace: '() => {}',
  },
  {
    name: 'the standby DNS server is retired before pods are adopted',
    module: 'node-agent/dns/local-pods.js',
    test: 'unit/node-agent/dns/takeover',
    find: '!areAdopted',
    replace: 'false',
  },
  {
    name: 'a resumed log loses lines of the same time',
    module: 'schemas/logs/log-position.js',
    test: 'unit/cli/commands/resume-search',
    find: 'skipped.count-- > 0',
    replace: 'true',
  },
  {
    name: 'a failing operator reveals objects that the user may not list',
    module: 'features/problems/finder/operator-findings.js',
    test: 'unit/features/problems/finder/event-findings',
    find: 'await scope.includes(type, namespace)',
    replace: 'true',
  },
  {
    name: 'a service with a domain overlaps on a writable volume',
    module: 'compose/convert/domains.js',
    test: 'unit/compose/convert/domains',
    find: 'options?.readOnly',
    replace: 'true',
  },
  {
    name: "a service with a domain overlaps on its image's volume",
    module: 'compose/convert/workload.js',
    test: 'unit/compose/convert/domains',
    find: 'mounted.has(path)',
    replace: 'true',
  },
  {
    name: 'a domain is ready with a certificate for another name',
    module: 'compose/deploy/domain-state.js',
    test: 'unit/compose/deploy/domain-state',
    find: 'certificate.checkHost(host) !== undefined',
    replace: 'true',
  },
  {
    name: 'a taken domain goes unnoticed',
    module: 'schemas/domains/host-claims.js',
    test: 'unit/features/problems/finder/ingress-findings',
    find: 'other.rank < own.rank',
    replace: 'false',
  },
  {
    name: 'the kubelet port passes API requests to the node',
    module: 'server/api/kubelet-tunnels.js',
    test: 'unit/server/api/kubelet-tunnels',
    find: 'isKubeletPath(request.target)',
    replace: 'true',
  },
  {
    name: 'the kubelet port keeps its old certificate',
    module: 'server/api/kubelet-tunnels.js',
    test: 'unit/server/api/kubelet-tunnels',
    find: 'server.renew(',
    replace: 'void (',
  },
  {
    name: 'the kubelet port opens on a node that only dials out',
    module: 'server/node/kubelet-relay.js',
    test: 'unit/server/api/kubelet-tunnels',
    find: 'deps.tunnelsApi',
    replace: 'false',
  },
  {
    name: "a quota's owner refunds its charges",
    module: 'schemas/kinds/core/resource-quota.js',
    test: 'unit/schemas/meta/state-annotations',
    find: 'keepCharges(next, previous);',
    replace: '',
  },
  {
    name: 'disabling a bundle deletes its objects',
    module: 'gateway/offered/remove-bundle.js',
    test: 'unit/gateway/offered/bundles',
    find: '.every(Boolean)',
    replace: '.some(Boolean)',
  },
  {
    name: 'a list of CRDs depends on earlier reads',
    module: 'gateway/verbs/definition-requests.js',
    test: 'unit/gateway/offered/bundles',
    find: "verb === 'list' || verb === 'watch'",
    replace: 'false',
  },
  {
    name: 'a controller retains the views of deleted types',
    module: 'runtime/reconcile/controller-runner.js',
    test: 'unit/runtime/reconcile/deleted-types',
    find: 'watch.view.isObsolete?.()',
    replace: 'false',
  },
  {
    name: 'an expired Event is never written again',
    module: 'runtime/writes/batching-event-recorder.js',
    test: 'unit/runtime/writes/batching-event-recorder',
    find: 'error.code === 404',
    replace: 'false',
  },
  {
    name: "a deleted type's load replaces the cache of the recreated type",
    module: 'runtime/views/type-caches.js',
    test: 'unit/runtime/views/recreated-type',
    find: '!current || isDropped()',
    replace: '!current',
  },
  {
    name: 'an unloaded entry takes the bytes of a later revision',
    module: 'runtime/views/lazy-objects.js',
    test: 'contract/lazy-objects',
    find: 'found?.revision === revision',
    replace: 'found !== undefined',
  },
  {
    name: 'parsed objects never expire',
    module: 'runtime/views/parsed-ring.js',
    test: 'unit/runtime/views/parsed-ring',
    find: 'this.#expireIfDue();',
    replace: '',
  },
  {
    name: 'an unchanged write leaves an object in its old version',
    module: 'gateway/versions/version-asks.js',
    test: 'unit/gateway/crd-versions',
    find: 'return true;',
    replace: 'return false;',
  },
  {
    name: 'a CRD drops a version that objects are stored in',
    module: 'admission/plugins/stored-versions.js',
    test: 'unit/gateway/crd-versions',
    find: 'errors.length > 0',
    replace: 'false',
  },
  {
    name: 'a write erases the fields of a removed version',
    module: 'gateway/versions/custom-version.js',
    test: 'unit/gateway/crd-versions',
    find: 'lost === undefined',
    replace: 'true',
  },
  {
    name: 'a dry run defaults the cached object',
    module: 'actors/resources/own-copy.js',
    test: 'unit/gateway/every-kind-updates',
    find: 'cloneJson(object)',
    replace: 'shallowCopy(object)',
  },
  {
    name: 'overtaken writes all retry at once',
    module: 'runtime/writes/write-pipeline.js',
    test: 'unit/runtime/writes/actor-resource-client',
    find: "isOvertaken && write.originator.class === 'user'",
    replace: 'false',
  },
  {
    name: 'a step of the clocks expires the IDs of committed asks',
    module: 'runtime/snapshots/redis/ask-retention.js',
    test: 'contract/redis-store',
    find: '> STEP_MIN_MS',
    replace: '> Infinity',
  },
];
