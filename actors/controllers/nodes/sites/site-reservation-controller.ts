/** Keeps the taint of reserved sites on their nodes, and off all others. Keys are node names. */
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../../runtime/reconcile/controller.js';
import type { SiteLookup } from '../../../../runtime/reconcile/site-lookup.js';
import { podsHome } from '../../../../runtime/shards/ranking.js';
import type { View } from '../../../../runtime/views/view.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import type { Node, ObjectKey } from '../../../../schemas/meta/object.js';
import { isReservation, withReservation } from '../../../../schemas/sites/reservation.js';
import { type NodeItem, nodesView } from '../../node-view.js';
import { unlessGone } from '../../write-errors.js';

/** For the lookup and the view to agree on a node's site. */
const RECHECK_MS = 1_000;

export class SiteReservationController implements Controller {
  readonly name = 'site-reservation-controller';
  readonly home = podsHome;
  readonly concurrency = 16;
  #nodes!: View<NodeItem>;
  #unsubscribe: (() => void) | undefined;

  constructor(private readonly sites: SiteLookup) {}

  async start(context: ControllerContext): Promise<void> {
    this.#nodes = await context.views.of(nodesView);
    context.watch(this.#nodes, ({ site, taints }, key) => (site || taints.some(isReservation) ? [key] : []));
    this.#unsubscribe = this.sites.onChange((node) => context.enqueue(node));
  }

  stop(): void {
    this.#unsubscribe?.();
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    await this.sites.load();
    const [item, site] = [this.#nodes.get(key), this.sites.get(key)];
    if (!item || (!site?.reserved && !item.taints.some(isReservation))) return done;
    if (site?.name !== item.site) return again(RECHECK_MS);
    await unlessGone(
      client.update<Node>('nodes', key, item.uid, (node) => {
        const next = withReservation(node, site);
        return next === node ? undefined : next;
      }),
    );
    return done;
  }
}
