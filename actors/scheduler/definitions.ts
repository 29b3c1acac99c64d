/** The scheduler's actor definitions. Bidders are addressed by pool name; the auctioneer creates the pools. */
import type { ActorContext, ActorDefinition } from '../../runtime/actor/actor.js';
import { podsHome } from '../../runtime/shards/ranking.js';
import { AuctioneerActor } from './auction/auctioneer-actor.js';
import { BidderActor } from './bidding/bidder-actor.js';
import { BindWindow } from './bidding/bind-window.js';
import { defaultConfiguration, type SchedulerConfiguration } from './profiles/default-profile.js';
import { noHold, type RecoveryHoldOptions } from './auction/recovery-hold.js';
import { SchedulerMetrics } from './auction/scheduler-metrics.js';
import type { MetricsRegistry } from '../../runtime/metrics/metrics-registry.js';

/** One window per event loop, because simulated processes share these definitions. */
const windows = new WeakMap<ActorContext['turn'], BindWindow>();

function windowOf({ turn }: ActorContext): BindWindow {
  if (!windows.has(turn)) windows.set(turn, new BindWindow());
  return windows.get(turn)!;
}

export const schedulerDefinitions = (
  hold: RecoveryHoldOptions = noHold,
  configuration: SchedulerConfiguration = defaultConfiguration,
  metrics?: MetricsRegistry,
): readonly ActorDefinition[] => [
  // The first bidder, a small cluster's only one, is hosted with the pods. Further bidders are meant to spread load.
  { type: 'bidder', homes: { 'pool-1': podsHome }, create: (context) => new BidderActor(context, windowOf(context)) },
  {
    type: 'auctioneer',
    resident: ['main'],
    homes: { main: podsHome },
    create: (context) =>
      new AuctioneerActor(context, hold, configuration, undefined, metrics && new SchedulerMetrics(metrics)),
  },
];

/** The definitions without a recovery hold, for a store that never loses commits. */
export const schedulerActors: readonly ActorDefinition[] = schedulerDefinitions();
