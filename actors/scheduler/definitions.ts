/** The scheduler's actors, for the host that runs them. Bidders are named by the auctioneer, which keeps the pools. */
import type { ActorDefinition } from '../../runtime/actor/actor.js';
import { podsHome } from '../../runtime/shards/ranking.js';
import { AuctioneerActor } from './auction/auctioneer-actor.js';
import { BidderActor } from './bidding/bidder-actor.js';
import { defaultConfiguration, type SchedulerConfiguration } from './profiles/default-profile.js';
import { noHold, type RecoveryHoldOptions } from './auction/recovery-hold.js';

export const schedulerDefinitions = (
  hold: RecoveryHoldOptions = noHold,
  configuration: SchedulerConfiguration = defaultConfiguration,
): readonly ActorDefinition[] => [
  // Small clusters have no other bidder than the first; further ones are there to share the work.
  { type: 'bidder', homes: { 'pool-1': podsHome }, create: (context) => new BidderActor(context) },
  {
    type: 'auctioneer',
    resident: ['main'],
    homes: { main: podsHome },
    create: (context) => new AuctioneerActor(context, hold, configuration),
  },
];

/** For a store that loses nothing. */
export const schedulerActors: readonly ActorDefinition[] = schedulerDefinitions();
