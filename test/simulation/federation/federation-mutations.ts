/** The mutations of a federation's rules. The federation simulation must detect each. */
import type { Mutation } from '../mutations.js';

const HUB = 'features/federation/controller/';
const DIVISION = `${HUB}allocation/replica-division.js`;
const DESELECTED = `${HUB}deselected-members.js`;
const TIMERS = `${HUB}allocation/failover-timers.js`;
const WHOLE = `${HUB}allocation/place-whole.js`;
const DUPLICATES = `${HUB}allocation/whole-duplicates.js`;
const STAGES = `${HUB}rollout-stages.js`;
const WORKLOADS = `${HUB}workload-reconciler.js`;
const SERVICE_LINK = 'features/federation/links/services/';
const SERVICES = 'features/federation/member-agent/services/';
const BIDDER = 'features/federation/bidder/member-bidder.js';

const rules: readonly (readonly [name: string, module: string, find: string, replace: string])[] = [
  [
    'a silent member is no longer selected',
    `${HUB}scope.js`,
    'views.selectedBy(placement)',
    'new Map([...views.selectedBy(placement)].filter(([, member]) => !member.isSilent))',
  ],
  [
    'an agent deletes what the hub no longer has',
    'features/federation/member-agent/work-applier.js',
    'this.#watches.forget(name);',
    'this.#watches.forget(name); for (const one of JSON.parse(this.#states.get(name).saved?.text ?? "{}").spec?.workload.manifests ?? []) await this.deps.api.delete(one);',
  ],
  ['dependencies of the old version are deleted', `${HUB}objects/sources.js`, 'if (object)', 'if (false)'],
  ['dependencies of the old version are replaced by a rollback', `${HUB}hub.js`, 'if (hasEarlier &&', 'if (false &&'],
  ['dependencies of a deselected member go stale', DESELECTED, '!workloads.some(isLeft)', 'true'],
  ['dependencies of a deselected member lose their overrides', DESELECTED, 'own.get(name)?.labels ??', ''],
  [
    'dependencies of a forbidden member are updated',
    DESELECTED,
    'compileLabelSelector(permitted)',
    "compileLabelSelector('')",
  ],
  [
    'a rejoined member keeps its old share',
    `${HUB}allocation/assignment.js`,
    'available >= desiredOf(source)',
    'false',
  ],
  [
    'a rejoined member loses its share too early',
    `${HUB}allocation/assignment.js`,
    'available >= desiredOf(source)',
    'true',
  ],
  [
    "a rejoined member's old Job counts",
    'features/federation/member-agent/work-applier.js',
    'isOtherJob &&',
    'false &&',
  ],
  [
    "a member's namespace stays deleted",
    'features/federation/links/member-link.js',
    'this.#ensureNamespace()',
    'Promise.resolve()',
  ],
  ['an override skips admission', `${HUB}objects/renderer.js`, 'this.verdicts.get(variant)?.error', 'undefined'],
  ['an approved version skips admission', WORKLOADS, 'admitOverrides(approved,', 'admitOverrides(renderer,'],
  [
    'an agent follows a restored hub',
    'features/federation/member-agent/accepted-works.js',
    '!this.#areEquivalent(changes)',
    'false',
  ],
  ['replicas leave before they are won', DIVISION, '=> views.member(name))', '=> !isLeaving(name))'],
  ['a surplus is removed before its replacement runs', DIVISION, 'this.#availableIn(name) >= replicas', 'true'],
  ['a duplicate is removed before its replacement runs', WORKLOADS, '=> isKept ||', '=>'],
  [
    'a ConfigMap is removed before its workload',
    `${HUB}dependency-reconciler.js`,
    'return this.views.has(',
    'return false && this.views.has(',
  ],
  [
    'a rejected update moves the replicas',
    DIVISION,
    'if (lost.has(from))',
    'if (lost.has(from) || works.get(from)?.rejection)',
  ],
  ['a finished Job gets a new Work', WHOLE, '|| !hasFinished(', '|| true || !hasFinished('],
  ['a finished Job moves after a fence', WHOLE, 'if (hasFinished(', 'if (false && hasFinished('],
  ['an agent creates a finished Job again', `${HUB}objects/work-writes.js`, 'runOnce: true', 'runOnce: false'],
  [
    'the hub resets autoscaled replicas',
    `${HUB}workload-targets.js`,
    'replicas !== 0 && !mustLeaveZero',
    'false && !mustLeaveZero',
  ],
  [
    'replicas of an earlier version count as updated',
    `${HUB}status/member-progress.js`,
    'work.isApplied && work.revision === revision',
    'true',
  ],
  [
    'duplicates are summed',
    `${HUB}status/replica-counts.js`,
    'desired - unplaced - combine((member) => member.desired - member[field])',
    'sumOf(members, (member) => member[field])',
  ],
  [
    'ties are broken by name',
    `${HUB}allocation/division.js`,
    'tieBreakOf(workload, seat.name)',
    '-seat.name.charCodeAt(0)',
  ],
  [
    'scaling divides all replicas again',
    DIVISION,
    'shares = this.#withoutSurplus(shares);',
    'shares = totalOf(shares) < this.desired && this.state.works.size > 1 ? new Map() : this.#withoutSurplus(shares);',
  ],
  ['replicas never fail back', `${HUB}allocation/shares.js`, 'isFailback ? Math.min', 'false ? Math.min'],
  ['a rollout waits for offline members', STAGES, 'member.isActive && !isComplete', '!isComplete'],
  ['a rollout ignores a failure', STAGES, 'failures.length > 0', 'false'],
  ['scaling lifts a halt', WORKLOADS, 'allocation?.spec.failures ?? []', '[]'],
  [
    'a returning member gets an unapproved version',
    `${HUB}workload-targets.js`,
    'renderFor(staged.approved, member)',
    'current',
  ],
  ['a bid reserves nothing', BIDDER, 'Math.min(fits, count)', '0'],
  ['a member that has lost a reservation bids', BIDDER, 'if (lost.length > 0)', 'if (false)'],
  ['a lost reservation is never restored', `${HUB}allocation/auctions.js`, 'lost.has(other)', 'false'],
  [
    'an update leaves a gap for other bids',
    `${HUB}allocation/reservations.js`,
    'this.auctions.expectUnbid(id, name)',
    'void 0',
  ],
  ['a restarted hub forgets its awards', `${HUB}hub.js`, 'this.#auctions.expect(id, share.name)', 'void 0'],
  ['a StatefulSet leaves a silent member', WHOLE, '!views.member(owner)?.isFenced', 'views.member(owner)?.isActive'],
  ['a successor does not wait for its predecessor', WHOLE, '?.isFenced === false', '?.isFenced === null'],
  ['a restored hub places a StatefulSet at once', WHOLE, 'history.isFromEarlierGeneration ||', ''],
  ['a new StatefulSet ignores a member that is silent since a restore', WHOLE, '!member.wasOffline', 'false'],
  ['a member that was offline before a restart holds up a new StatefulSet', WHOLE, '!member.wasOffline', 'true'],
  ['a restored hub trusts an owner without a Work', WHOLE, '&& !works.has(owner))', '&& false)'],
  [
    'an overruled member creates a StatefulSet that has left it',
    'features/federation/member-agent/accepted-works.js',
    'item?.spec.singleton',
    'false',
  ],
  [
    'a restarted agent forgets what it withholds',
    'features/federation/member-agent/accepted-works.js',
    'this.#withheld.size > 0',
    'false',
  ],
  ['a failure leaves with its member', `${HUB}workload-targets.js`, 'departed.length > 0', 'false'],
  ['a finished Job stays in a member that has rejoined', WHOLE, 'isLeftover ||', ''],
  ['a workload ignores where its claim is', WHOLE, 'homes.every(', 'homes.slice(0, 0).every('],
  ['the first auction does not wait', DIVISION, 'memory.retries < QUORUM_RETRIES', 'false'],
  ['a restarted hub does not wait for bids', DIVISION, 'auctions.isStarting', 'false'],
  [
    "a silent member's pods do not count for an autoscaler",
    'actors/controllers/autoscaling/divided-metrics.js',
    'absentOf(share)',
    '[]',
  ],
  ['members autoscale divided replicas', `${HUB}allocation/assignment.js`, 'mode !==', 'true !=='],
  [
    'a custom workload is always duplicated',
    'schemas/federation/propagated-types.js',
    'scalePathsOf(kind)?.podTemplatePath',
    'false',
  ],
  ['a CronJob leaves while its Job runs', WHOLE, '!works.get(owner)?.object?.status?.[', 'true || [].at?.['],
  ['DuplicateAll repeats an earlier Job', DUPLICATES, 'wasPlaced ? hasDuplicates', 'false ? hasDuplicates'],
  ['the end of DuplicateAll stops StatefulSets', DUPLICATES, 'works.size > 1', 'false'],
  ['a late hook loses its Secret in a member', `${HUB}retention/retain-object.js`, 'isFinished ||', ''],
  ['a late hook uninstalls in a new member', DUPLICATES, '!isFinishedDeleteHook(state.source)', 'true'],
  ['a late hook loses its Secret behind an earlier Job', `${HUB}objects/release-retained.js`, 'new Set(blocked)', '[]'],
  ['a late hook is not reported', `${HUB}report-duplicated-batch.js`, 'isLate ||', ''],
  ['duplicates spread after DuplicateAll', DUPLICATES, 'state.works.has(name)', 'true'],
  ['a member that DuplicateAll selects again repeats its Job', WORKLOADS, 'isJob &&', 'false &&'],
  ['an absent member misses a hook under DuplicateAll', `${HUB}report-duplicated-batch.js`, 'awaitsAll ||', ''],
  ['failover does not pause', TIMERS, 'this.#silentSinceMs.size > this.#unfenced.size / 2', 'false'],
  ["failover's timers run during a pause", TIMERS, 'wasPaused && !this.isPaused', 'false'],
  ['failover is unbounded', TIMERS, 'placement.spec.failover.maxClusters', 'Infinity'],
  ['unschedulable replicas stay', DIVISION, 'stuck.includes(from)', 'false'],
  ["a namespace's permitted members are ignored", `${HUB}members.js`, 'isPermitted(labels) &&', ''],
  [
    'the hub runs a federated workload',
    'actors/controllers/namespaces/outside-federation.js',
    'isFederated(this.#namespaces.get(name)?.metadata)',
    'false',
  ],
  ['a restored hub changes imports', `${SERVICE_LINK}service-records.js`, 'profile && isCurrent &&', 'profile &&'],
  [
    'a peer that has not reported is forgotten',
    `${SERVICE_LINK}peer-item.js`,
    'viewer.known.has(peer) ? {',
    'false ? {',
  ],
  [
    'an import goes to a member without its namespace',
    `${SERVICE_LINK}peer-item.js`,
    'viewer.namespaces.has(namespace) &&',
    '',
  ],
  ['a restarted agent forgets its peers', `${SERVICES}member-services.js`, 'await this.#peers.load();', ''],
  [
    'a restarted agent publishes before it has read its exports',
    `${SERVICES}member-services.js`,
    'await this.#load();',
    'key !== HUB && await this.#load();',
  ],
  ['a dead gateway keeps its traffic', `${SERVICES}import-endpoints.js`, 'isUp && !isSpare', '!isSpare'],
  [
    'a gateway serves a member that is not permitted',
    `${SERVICES}gateway-routes.js`,
    '!barred.includes(namespace)',
    'true',
  ],
  ['overlapping pod addresses are imported', `${SERVICES}import-endpoints.js`, 'if (isOverlapping)', 'if (false)'],
  ['a workload is sent before its quota', `${HUB}object-plan.js`, 'unrestricted?.has(member)', 'false'],
  [
    'a workload is created before its quota is in force',
    'features/federation/member-agent/work-applier.js',
    'if (obstacle)',
    'if (false)',
  ],
];

export const federationMutations: readonly Mutation[] = rules.map(([name, module, find, replace]) => ({
  name: `federation: ${name}`,
  module,
  find,
  replace,
}));
