/**
 * Moves pods away from dead nodes outside sites, and back after they return. Keys are node names. The code for either is
 * loaded by the first node that needs it.
 */
import {
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../../runtime/shards/ranking.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { FAST_REPLACEMENT, type FastReplacement } from '../../../../schemas/kinds/core/node-failure.js';
import type { ObjectKey } from '../../../../schemas/meta/object.js';
import { withState } from '../../../../schemas/meta/state-annotations.js';
import { namespacesView } from '../../namespaces/namespace-view.js';
import { type NodeItem, nodesView } from '../../node-view.js';
import { podsView } from '../../pod-view.js';
import type { SilentNodes } from '../silent-nodes.js';
import type { PolicyContext } from '../sites/policy-context.js';
import type { ExplainPlacement } from '../sites/replaceable.js';
import type { EarlyEviction } from './early-eviction.js';
import type { SpreadRestorer } from './spread-restorer.js';

/** Cannot collide with a node's name, which is a DNS name. */
const PUBLISH = '*';

export class ReplacementController implements Controller {
  readonly name = 'replacement-controller';
  readonly home = podsHome;
  /** Two returned nodes must not each evict a pod of the same workload. */
  readonly concurrency = 1;
  #shared!: PolicyContext;
  #eviction: EarlyEviction | undefined;
  #restorer: SpreadRestorer | undefined;

  constructor(
    private readonly setting: FastReplacement,
    private readonly silence: SilentNodes,
    private readonly explainPlacement: ExplainPlacement,
  ) {}

  async start(context: ControllerContext): Promise<void> {
    const namespaces = await context.views.of(namespacesView);
    context.watch(namespaces, (_, name) => (name === FAST_REPLACEMENT.namespace ? [PUBLISH] : []));
    if (this.setting === 'off') return;
    const [nodes, pods] = await Promise.all([context.views.of(nodesView), context.views.of(podsView)]);
    this.#shared = { clock: context.clock, events: context.events, nodes, pods, silence: this.silence };
    context.watch(nodes, ({ movedPods }, key) => (movedPods !== undefined || this.silence.isDead(key) ? [key] : []));
    // A scheduler that has not seen the node's taint yet may bind a replacement to it.
    context.watch(pods, ({ nodeName }) => (this.silence.isDead(nodeName) ? [nodeName] : []));
    this.silence.onDeadChange = (node) => context.enqueue(node);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    if (key === PUBLISH) return this.#publishSetting(client);
    const node = this.#shared.nodes.get(key);
    const isReady = node?.conditions['Ready'] === 'True';
    const isDead = !isReady && this.silence.isDead(key);
    const isBack = isReady && node.movedPods !== undefined;
    if (!isDead) this.#eviction?.forget(key);
    if (!isBack) this.#restorer?.forget(key);
    if (node && isDead) return this.#moveAway(node, client);
    return isBack ? this.#moveBack(node, client) : done;
  }

  async #moveAway(node: NodeItem, client: ResourceClient): Promise<Outcome> {
    this.#eviction ??= new (await import('./early-eviction.js')).EarlyEviction(this.#shared, this.explainPlacement);
    return this.#eviction.reconcile(node, client);
  }

  async #moveBack(node: NodeItem, client: ResourceClient): Promise<Outcome> {
    this.#restorer ??= new (await import('./spread-restorer.js')).SpreadRestorer(this.#shared, this.explainPlacement);
    return this.#restorer.reconcile(node, client);
  }

  async #publishSetting(client: ResourceClient): Promise<Outcome> {
    const { namespace, annotation } = FAST_REPLACEMENT;
    const stored = await client.read('namespaces', namespace);
    if (!stored) return done;
    await client.update('namespaces', namespace, stored.object.metadata.uid, (object) => {
      const metadata = withState(object.metadata, { [annotation]: this.setting === 'on' ? 'on' : undefined });
      return metadata === object.metadata ? undefined : { ...object, metadata };
    });
    return done;
  }
}
