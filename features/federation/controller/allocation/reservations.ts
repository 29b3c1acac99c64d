/**
 * Decides in which members a workload needs a reservation: wherever pods of its share are missing, or are about to be
 * replaced. An update removes pods before their successors exist, and no bid may offer that gap.
 */
import type { HubViews } from '../hub-views.js';
import { type ObjectState, renderFor } from '../object-plan.js';
import type { Target } from '../objects/work-writes.js';
import { podsOf } from '../objects/workload-pods.js';
import { hasCreatedPods } from '../status/member-progress.js';
import type { Auctions } from './auctions.js';
import { hasFinished } from './place-whole.js';
import { type Shares, sizeOf } from './shares.js';

const isSettled = ({ source, works }: ObjectState, shares: Shares, name: string): boolean =>
  sizeOf(shares.get(name)) === 0 ||
  hasFinished(source, works.get(name)) ||
  hasCreatedPods(source.type, works.get(name), sizeOf(shares.get(name)));

export class Reservations {
  constructor(
    private readonly auctions: Auctions,
    private readonly views: HubViews,
  ) {}

  settle(state: ObjectState, shares: Shares): void {
    this.auctions.settle(state.source.id, (name) => isSettled(state, shares, name));
  }

  /** Call when the shares are committed, and before the Works are written. */
  hold(state: ObjectState, shares: Shares, targets: ReadonlyMap<string, Target>): void {
    const { source, works, renderer } = state;
    const { id, kind, namespace = '', manifest } = source;
    for (const [name, share] of shares) {
      const [work, revision] = [works.get(name), targets.get(name)?.rendered?.revision];
      const isUpdated = work && revision !== undefined && revision !== work.revision && sizeOf(share) > 0;
      if (isUpdated || (work && !isSettled(state, shares, name))) this.auctions.expectUnbid(id, name);
    }
    this.auctions.describe(id, (name) => {
      const member = this.views.member(name);
      const pods = podsOf(kind, (member && renderFor(renderer, member)?.manifest) ?? manifest);
      return pods && { workload: id, namespace, ...pods, total: sizeOf(shares.get(name)) };
    });
  }
}
