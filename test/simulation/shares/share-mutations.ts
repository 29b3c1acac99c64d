/** Mutations of fair shares, gang reservations and ScoringPolicies. The share simulation must detect each. */
import type { Mutation } from '../mutations.js';

const POLICIES = 'actors/scheduler/policies';

export const shareMutations: readonly Mutation[] = [
  {
    name: 'a scoring table never expires',
    module: `${POLICIES}/scoring-tables.js`,
    find: 'this.#expiryMs(table) > nowMs',
    replace: 'true',
  },
  {
    name: 'the weights of namespaces are ignored',
    module: `${POLICIES}/namespace-shares.js`,
    find: 'this.#weights.get(namespace) ?? 1',
    replace: '1',
  },
  {
    name: 'a new pod overtakes a lower share that is in backoff',
    module: `${POLICIES}/turn-order.js`,
    find: 'waiting > 0',
    replace: 'true',
  },
  {
    name: 'a gang reservation never expires',
    module: `${POLICIES}/reservation-times.js`,
    find: 'return this.maxMs -',
    replace: 'return 1e9 -',
  },
  {
    name: 'a new auctioneer forgets how long a gang has held the reservation',
    module: `${POLICIES}/queue-rules.js`,
    find: 'status?.reservations ?? []',
    replace: '[]',
  },
];
