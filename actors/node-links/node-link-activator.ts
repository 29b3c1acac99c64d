/**
 * Keeps the node-links of existing nodes active, and wakes the link of a node that sends a hello. As a cluster-wide
 * singleton, it also broadcasts the changes of shared feeds. Address: `node-link-keeper/main`.
 */
import type { Subscription } from '../../bus/bus.js';
import { everyNodeHelloSubject, nodeHelloSubject } from '../../bus/subjects.js';
import type { Actor, ActorContext } from '../../runtime/actor/actor.js';
import type { View, ViewSpec } from '../../runtime/views/view.js';
import type { NodeHello, NodeLinkProtocol } from '../../schemas/messages/node-link.js';
import type { SharedFeeds } from './feeds/shared-feeds.js';
import type { Heartbeats } from './heartbeats.js';

const nodeNames: ViewSpec<string> = { type: 'nodes', project: (node) => node.metadata.name };

export class NodeLinkActivator implements Actor {
  #subscription: Subscription | undefined;
  #unwatch: (() => void) | undefined;
  #unpublish: (() => void) | undefined;
  /** Each wake is retried for its whole budget, so one per hello would keep a slow host from starting the links. */
  readonly #waking = new Set<string>();
  #stopped = false;

  constructor(
    private readonly self: ActorContext,
    private readonly heartbeats: Heartbeats,
    private readonly feeds: SharedFeeds,
  ) {}

  async start(): Promise<void> {
    this.#subscription = this.self.bus.subscribe(everyNodeHelloSubject, (message, subject) =>
      this.#handleHello(message as Partial<NodeHello>, subject),
    );
    const view: View<string> = await this.self.views.of(nodeNames);
    this.#unwatch = view.onChange(({ after, before }) => {
      if (after !== undefined && before === undefined) this.#wake(after);
      if (after === undefined && before !== undefined) this.heartbeats.forget(before);
    });
    for (const [, name] of view.all()) this.#wake(name);
    this.#unpublish = await this.feeds.publish();
    if (this.#stopped) this.#unpublish();
  }

  stop(): void {
    this.#stopped = true;
    this.#subscription?.unsubscribe();
    this.#unwatch?.();
    this.#unpublish?.();
  }

  /** The subject authenticates the node, so the name in the message must match it. */
  #handleHello(message: Partial<NodeHello>, subject: string): void {
    const { kind, node } = message ?? {};
    if (kind === 'hello' && typeof node === 'string' && nodeHelloSubject(node) === subject) this.#wake(node);
  }

  /** After a failure, the agent's next hello retries. */
  #wake(node: string): void {
    if (this.#stopped || this.#waking.has(node)) return;
    this.#waking.add(node);
    void this.self.directory
      .ref<NodeLinkProtocol>('node-link', node)
      .wake({})
      .catch(() => undefined)
      .then(() => this.#waking.delete(node));
  }
}
