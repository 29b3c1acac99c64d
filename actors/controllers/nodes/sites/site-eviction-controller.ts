/**
 * Applies the disconnection policies of sites. Taints evict no pod from a silent node in a site, so nothing happens
 * under Keep. Keys are node names.
 */
import {
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../../runtime/reconcile/controller.js';
import type { NodeHeartbeats } from '../../../../runtime/reconcile/node-heartbeats.js';
import { podsHome } from '../../../../runtime/shards/ranking.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import type { ObjectKey } from '../../../../schemas/meta/object.js';
import type { SiteLookup } from '../../../../runtime/reconcile/site-lookup.js';
import { nodesView } from '../../node-view.js';
import { podsView } from '../../pod-view.js';
import type { SilentNodes } from '../silent-nodes.js';
import type { PolicyContext } from './policy-context.js';
import { ReplacePolicy } from './replace-policy.js';
import type { ExplainPlacement } from './replaceable.js';
import { StopPolicy } from './stop-policy.js';

export interface SiteEvictionDependencies {
  readonly heartbeats: NodeHeartbeats;
  readonly sites: SiteLookup;
  readonly explainPlacement: ExplainPlacement;
}

export class SiteEvictionController implements Controller {
  readonly name = 'site-eviction-controller';
  readonly home = podsHome;
  /** Each dry run must see the result of the previous eviction. */
  readonly concurrency = 1;
  #shared!: PolicyContext;
  #replace!: ReplacePolicy;
  #stop!: StopPolicy;
  #unsubscribe: (() => void) | undefined;

  constructor(
    private readonly deps: SiteEvictionDependencies,
    private readonly silence: SilentNodes,
  ) {}

  async start(context: ControllerContext): Promise<void> {
    const [nodes, pods] = await Promise.all([context.views.of(nodesView), context.views.of(podsView)]);
    this.#shared = { clock: context.clock, events: context.events, nodes, pods, silence: this.silence };
    this.#replace = new ReplacePolicy(this.#shared, this.deps);
    this.#stop = new StopPolicy(this.#shared);
    context.watch(nodes, ({ site }, key) => (site === undefined ? [] : [key]));
    context.watchChanges(nodes, ({ before, after }) => {
      const hasReturned = before?.conditions['Ready'] === 'Unknown' && after?.conditions['Ready'] !== 'Unknown';
      if (hasReturned && after?.site !== undefined) this.#replace.noticeReturn(after.site);
      return [];
    });
    this.#unsubscribe = this.deps.sites.onChange((node) => context.enqueue(node));
  }

  stop(): void {
    this.#unsubscribe?.();
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    await this.deps.sites.load();
    const node = this.#shared.nodes.get(key);
    const site = node?.conditions['Ready'] === 'True' ? undefined : this.deps.sites.get(key);
    if (site?.policy !== 'Replace') this.#replace.forget(key);
    if (site?.policy !== 'Stop') this.#stop.forget(key);
    if (!node || !site || site.policy === 'Keep') return done;
    return (site.policy === 'Replace' ? this.#replace : this.#stop).reconcile(node, site, client);
  }
}
