/** Keeps corrections applied to the node's copy of the EndpointSlices. A probe never takes a Service's last endpoint. */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import { isInOwnSite, podRangesFeed } from '../../schemas/messages/pod-ranges-feed.js';
import { endpointSliceFeed, type EndpointSliceItem, serviceFeed } from '../../schemas/messages/service-feeds.js';
import type { FeedSubscriptions } from '../feeds/feed-subscriptions.js';
import type { SubscribedFeed } from '../feeds/subscribed-feed.js';
import { type Correction, type SliceContext, withLastResorts, withoutLost, withReports } from './correct-slice.js';

/** Batches the changes of a Service's slices. */
const BATCH_MS = 20;

const hasReadyEnd = ({ ends }: EndpointSliceItem): boolean => ends.some(({ ready }) => ready);

export class CorrectedSlices {
  readonly #slices: SubscribedFeed<EndpointSliceItem>;
  #corrections: readonly Correction[] = [];
  /** The Services with a slice whose endpoints are all lost or in doubt. What becomes of it depends on their other slices. */
  readonly #endangered = new Set<string>();
  /** All slices by Service, until the feed changes. */
  #byService: ReadonlyMap<string, readonly EndpointSliceItem[]> | undefined;
  #isApplying = false;
  #batch: Timer | undefined;

  constructor(
    private readonly feeds: Pick<FeedSubscriptions, 'subscribe'>,
    private readonly clock: Clock,
  ) {
    this.#slices = feeds.subscribe(endpointSliceFeed);
    this.#slices.onChange((keys) => this.#noticeChange(keys));
  }

  apply(corrections: readonly Correction[]): void {
    this.stop();
    this.#corrections = corrections;
    this.#endangered.clear();
    this.#byService = undefined;
    const context = this.#contextOf(corrections);
    this.#isApplying = true;
    this.#slices.adjust(corrections.length === 0 ? undefined : (slice) => this.#correct(slice, context));
    this.#isApplying = false;
  }

  stop(): void {
    this.#batch?.cancel();
    this.#batch = undefined;
  }

  #contextOf(corrections: readonly Correction[]): SliceContext {
    const services = this.feeds.subscribe(serviceFeed);
    const byMachine = corrections.flatMap((one) => (one.machine && one.isLost ? [[one.machine, one] as const] : []));
    return {
      corrections: new Map([...byMachine, ...corrections.map((one) => [one.node, one] as const)]),
      isHeadless: (service) => services.items.get(service)?.clusterIPs.length === 0,
      publishesUnready: (service) => services.items.get(service)?.publishesUnready === true,
      isPodAddress: (address) => isInOwnSite(this.feeds.subscribe(podRangesFeed).items.values(), address),
    };
  }

  #correct(slice: EndpointSliceItem, context: SliceContext): EndpointSliceItem {
    const reported = withReports(slice, context);
    const remaining = withoutLost(reported, context);
    if (hasReadyEnd(remaining)) return remaining;
    const rescued = withLastResorts(remaining, context);
    const doubtful = hasReadyEnd(rescued) ? rescued : reported;
    if (doubtful === remaining) return remaining;
    this.#endangered.add(slice.service);
    this.#byService ??= Map.groupBy(this.#slices.received.values(), ({ service }) => service);
    const serves = (other: EndpointSliceItem): boolean =>
      other.family === slice.family && hasReadyEnd(withoutLost(withReports(other, context), context));
    return this.#byService.get(slice.service)?.some(serves) ? remaining : doubtful;
  }

  #noticeChange(keys: readonly string[]): void {
    this.#byService = undefined;
    if (this.#isApplying || this.#endangered.size === 0) return;
    const mayMatter = (key: string): boolean => {
      const slice = this.#slices.received.get(key);
      return !slice || this.#endangered.has(slice.service);
    };
    if (keys.some(mayMatter)) this.#batch ??= this.clock.after(BATCH_MS, () => this.apply(this.#corrections));
  }
}
