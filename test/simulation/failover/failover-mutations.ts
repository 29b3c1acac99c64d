/**
 * Mutations of the failover fencing rules, in the format of mutations.ts. The failover simulation must detect each, and
 * `npm run check:store` can apply them to real servers.
 */
import type { Mutation } from '../mutations.js';

export const failoverMutations: readonly Mutation[] = [
  {
    name: 'a machine answers before its store has left the old master',
    module: 'fleet/failover/next-step.js',
    find: 'if (server && !isDetached(server))',
    replace: 'if (false)',
  },
  {
    name: 'the next master has the address before that of the last one has ended',
    module: 'fleet/failover/failover-timings.js',
    find: 'failoverTimings.renewWithinMs + failoverTimings.addressLeaseMs + failoverTimings.kernelLateMs',
    replace: '700',
  },
  {
    name: 'the next master has the address as soon as it is one',
    module: 'fleet/failover/next-step.js',
    find: 'observation.fenceAgeMs >= store.fenceMs',
    replace: 'true',
  },
  {
    name: 'an address is renewed however long ago the vote for it was',
    module: 'fleet/failover/failover-manager.js',
    find: 'clock.monotonic() + failoverTimings.renewWithinMs',
    replace: 'Infinity',
  },
  {
    name: 'one answer is enough for an election',
    module: 'fleet/failover/choose-primary.js',
    find: 'const ANSWERS_MIN = 2;',
    replace: 'const ANSWERS_MIN = 1;',
  },
  {
    name: 'whoever answers is elected, however far it has followed',
    module: 'fleet/failover/choose-primary.js',
    find: 'candidate.offset > best.offset ? candidate : best',
    replace: 'candidate.offset < best.offset ? candidate : best',
  },
  {
    name: 'more data wins before newer data',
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
    name: 'a reign begins with whatever data there is',
    module: 'fleet/failover/next-step.js',
    find: 'if (term !== store.basis)',
    replace: 'if (false)',
  },
  {
    name: 'a master that gives up keeps its address until it ends',
    module: 'fleet/failover/failover-manager.js',
    find: 'await this.#release(name);',
    replace: 'continue;',
  },
];
