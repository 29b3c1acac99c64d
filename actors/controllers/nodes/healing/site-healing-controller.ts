/** Maintains the spares and the status of each Site with healing. The rest is loaded by the first such Site or spare. */
import {
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../../runtime/reconcile/controller.js';
import type { SiteLookup } from '../../../../runtime/reconcile/site-lookup.js';
import { podsHome } from '../../../../runtime/shards/ranking.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import type { ObjectKey } from '../../../../schemas/meta/object.js';
import { HEALING_CONTROLLER, isSpare } from '../../../../schemas/kinds/pod/spares.js';
import { nodesView } from '../../node-view.js';
import { podsView } from '../../pod-view.js';
import type { SiteHealer } from './site-healer.js';

/** Other keys are the names of sites. */
const OPEN = '*';
const NODE_PREFIX = 'node/';

export class SiteHealingController implements Controller {
  readonly name = HEALING_CONTROLLER;
  readonly home = podsHome;
  readonly concurrency = 4;
  #context!: ControllerContext;
  #healer: Promise<SiteHealer> | undefined;
  #unsubscribe: (() => void) | undefined;
  #isStopped = false;

  constructor(private readonly sites: SiteLookup) {}

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    const [nodes, pods] = await Promise.all([context.views.of(nodesView), context.views.of(podsView)]);
    context.watch(nodes, ({ site }, name) => (this.#healer || site === undefined ? [] : [NODE_PREFIX + name]));
    context.watch(pods, (pod) => (!this.#healer && isSpare(pod) ? [OPEN] : []));
    this.#unsubscribe = this.sites.onChange((node) => context.enqueue(NODE_PREFIX + node));
  }

  stop(): void {
    this.#isStopped = true;
    this.#unsubscribe?.();
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    await this.sites.load();
    if (key.startsWith(NODE_PREFIX)) {
      const site = this.sites.get(key.slice(NODE_PREFIX.length));
      if (site && (site.healing || this.#healer)) this.#context.enqueue(site.name);
      return done;
    }
    const healer = await (this.#healer ??= this.#open().catch((error: unknown) => {
      this.#healer = undefined;
      throw error;
    }));
    return key === OPEN ? done : healer.reconcile(key, client);
  }

  async #open(): Promise<SiteHealer> {
    const healer = await (await import('./site-healer.js')).SiteHealer.open(this.#context);
    if (!this.#isStopped) healer.watch(this.sites);
    return healer;
  }
}
