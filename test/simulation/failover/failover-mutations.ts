/**
 * Mutations of the failover fencing rules, in the format of mutations.ts. The failover simulation must detect each, and
 * `npm run check -- store` can apply them to real servers.
 */
import type { Mutation } from '../mutations.js';

export const failoverMutations: readonly Mutation[] = [
  {
    name: 'a node votes before its Redis has detached from the old primary',
    module: 'fleet/failover/next-step.js',
    find: 'if (server && !isDetached(server))',
    replace: 'if (false)',
  },
  {
    name: 'the new primary takes the virtual IP before the old lease has expired',
    module: 'fleet/failover/failover-timings.js',
    find: 'failoverTimings.renewWithinMs + failoverTimings.addressLeaseMs + failoverTimings.kernelLateMs',
    replace: '700',
  },
  {
    name: 'the new primary takes the virtual IP without waiting for the fence',
    module: 'fleet/failover/next-step.js',
    find: 'observation.fenceAgeMs >= store.fenceMs',
    replace: 'true',
  },
  {
    name: 'a virtual IP is renewed with an outdated vote',
    module: 'fleet/failover/failover-manager.js',
    find: 'clock.monotonic() + failoverTimings.renewWithinMs',
    replace: 'Infinity',
  },
  {
    name: 'one vote is enough for an election',
    module: 'fleet/failover/choose-primary.js',
    find: 'const ANSWERS_MIN = 2;',
    replace: 'const ANSWERS_MIN = 1;',
  },
  {
    name: 'the replica with the lowest offset is elected',
    module: 'fleet/failover/choose-primary.js',
    find: 'candidate.offset > best.offset ? candidate : best',
    replace: 'candidate.offset < best.offset ? candidate : best',
  },
  {
    name: 'an election ignores the term of the data',
    module: 'fleet/failover/choose-primary.js',
    find: 'answer.term === term && answer.offset !== undefined',
    replace: 'answer.offset !== undefined',
  },
  {
    name: 'the offset of a restarted server counts',
    module: 'fleet/failover/choose-primary.js',
    find: 'answer.offset !== undefined ? [{ name, offset: answer.offset }]',
    replace: 'true ? [{ name, offset: answer.offset ?? 0 }]',
  },
  {
    name: 'a term begins without checking the data of the primary',
    module: 'fleet/failover/next-step.js',
    find: 'if (term !== store.basis)',
    replace: 'if (false)',
  },
  {
    name: 'a primary that steps down keeps its virtual IP until it expires',
    module: 'fleet/failover/failover-manager.js',
    find: 'await this.#release(name);',
    replace: 'continue;',
  },
  {
    name: 'a drained primary steps down although only one other node is up',
    module: 'fleet/failover/next-step.js',
    find: '.length === MEMBERS_MAX - 1',
    replace: '.length > 0',
  },
  {
    name: 'the store port is opened with a ticket that was issued late',
    module: 'fleet/failover/port-lease.js',
    find: 'clock.monotonic() > untilMs',
    replace: 'false',
  },
  {
    name: 'the store port stays open after its lease',
    module: 'fleet/failover/port-lease.js',
    find: 'openMs: 1_500',
    replace: 'openMs: 60_000',
  },
  {
    name: 'flushed rules of the store port are not restored',
    module: 'fleet/failover/port-lease.js',
    find: "restoring them');",
    replace: "restoring them'); return;",
  },
  {
    name: 'the other nodes let their clients use the store port of a paused primary',
    module: 'fleet/failover/port-lease.js',
    find: 'peer !== primary',
    replace: 'false',
  },
  {
    name: 'the last primary is elected although its disk was set back',
    module: 'fleet/failover/choose-primary.js',
    find: '!own || isPrimaryOutdated(election)',
    replace: '!own',
  },
  {
    name: 'the last primary does not wait for a second vote',
    module: 'fleet/failover/failover-timings.js',
    find: 'lonePatienceMs: 15_000',
    replace: 'lonePatienceMs: 1_500',
  },
  {
    name: 'two restarted servers elect the newer without an operator',
    module: 'fleet/failover/choose-primary.js',
    find: 'const ALL_ANSWERS = 3;',
    replace: 'const ALL_ANSWERS = 2;',
  },
  {
    name: 'three restarted servers do not compare their copies',
    module: 'fleet/failover/choose-primary.js',
    find: ' ?? newestOfAll(election)',
    replace: '',
  },
  {
    name: 'the older of two copies counts as the newest',
    module: 'fleet/failover/data-position.js',
    find: 'a.position.writes - b.position.writes',
    replace: 'b.position.writes - a.position.writes',
  },
  {
    name: 'a recovery needs all three copies',
    module: 'fleet/store/compare-copies.js',
    find: 'compared.length < 2',
    replace: 'compared.length < 3',
  },
  {
    name: 'a recovery trusts a replica that was still copying',
    module: 'fleet/failover/next-step.js',
    find: 'if (copying.includes(me))',
    replace: 'if (true)',
  },
  {
    name: 'a node sets its Redis files aside without a primary elsewhere',
    module: 'fleet/repair/next-repair.js',
    find: 'primary !== undefined && primary.name !== me',
    replace: 'true',
  },
  {
    name: 'a node never copies the store again',
    module: 'fleet/repair/next-repair.js',
    find: 'const CRASHES_MIN = 3;',
    replace: 'const CRASHES_MIN = Infinity;',
  },
];
