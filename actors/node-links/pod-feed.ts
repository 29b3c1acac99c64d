/**
 * The feed of one node's pods: a snapshot at one revision, then changes. Its position is the pod revision last sent to
 * the agent. An agent whose heartbeat reports another position resumes its session or gets a new snapshot.
 */
import { nodeDownSubject } from '../../bus/subjects.js';
import type { ActorContext } from '../../runtime/actor/actor.js';
import type { ChangeEvent } from '../../runtime/views/change.js';
import type { ResourceCache } from '../../runtime/views/resource-cache.js';
import { ServiceUnavailableError } from '../../schemas/errors.js';
import { referencedConfig } from '../../schemas/kinds/pod/pod-config-references.js';
import type { ConfigKind } from '../../schemas/messages/config-reads.js';
import type { DesiredPods, NodeDownProtocol } from '../../schemas/messages/node-link.js';
import { agentFingerprint } from '../../schemas/messages/pod-status-merge.js';
import type { Pod } from '../../schemas/meta/object.js';
import { SparseSet } from '../../schemas/meta/sparse.js';
import { skipItem, tryItem } from '../../runtime/process/skipped-items.js';
import type { ConfigWatch } from './config-watch.js';
import { FeedPosition } from './feeds/feed-position.js';
import { ReferencedConfig } from './referenced-config.js';
import type { NodeListener, PodsByNode } from './pods-by-node.js';
import type { PolicyFeeds } from './policies/policy-feeds.js';
import type { ReportOrder } from './report-order.js';
import { oversizedPods } from './oversized-pods.js';
import type { NodeObject } from './node-object.js';

interface SentPod {
  readonly uid: string;
  /** The parts of the pod that concern the agent, as last sent. */
  readonly concern: string;
  readonly mentions: ReadonlySet<string>;
}

/** How many recently removed pods are remembered, because the agent may still report events for them. */
const LATELY_MAX = 512;

export class PodFeed {
  readonly config: ReferencedConfig;
  /** Counts notifications. It starts at the time, so that an agent also notices that its node-link is a new one. */
  configSerial: number;
  readonly #position: FeedPosition<number>;
  /** The store generation of the last message sent to the agent. */
  #generation = 0;
  /** By pod key. */
  readonly #sent = new Map<string, SentPod>();
  readonly #recent = new SparseSet<string>();
  #stopped = false;
  #release: (() => void) | undefined;

  constructor(
    private readonly self: ActorContext,
    private readonly pods: PodsByNode,
    configs: ConfigWatch,
    private readonly order: ReportOrder,
    private readonly agent: Pick<NodeObject, 'takes' | 'understandsWithheldPods'>,
    private readonly policies: Pick<PolicyFeeds, 'announceBeforePods'>,
  ) {
    this.#position = new FeedPosition(self.clock);
    this.configSerial = Math.floor(self.clock.now());
    this.config = new ReferencedConfig(configs, (mention) => {
      const [kind, namespace, name] = mention.split('/') as [ConfigKind, string, string];
      this.notify(kind, namespace, name);
    });
  }

  /** Makes the agent read a ConfigMap or Secret again, or all its volumes. */
  notify(kind: ConfigKind | 'Volumes', namespace = '', name = ''): void {
    if (!this.#stopped) this.#publish({ configChanged: { kind, namespace, name, serial: ++this.configSerial } });
  }

  async start(abandoned: AbortSignal): Promise<void> {
    if (this.#stopped) return;
    const { loaded, release } = this.pods.hold(this.self.name);
    this.#release = release;
    try {
      await loaded;
      abandoned.throwIfAborted(); // Listening would displace the listener of the node's next link.
    } catch (error) {
      release(); // An actor that fails to start is not stopped.
      throw error;
    }
    this.pods.listen(this.self.name, this.#listener);
  }

  stop(): void {
    this.#stopped = true;
    this.pods.unlisten(this.self.name, this.#listener);
    this.#release?.();
    this.config.stop();
  }

  /** Whether this instance has sent the agent a snapshot. */
  get hasSentSnapshot(): boolean {
    return this.#position.current !== undefined;
  }

  /** Whether an agent at this revision has missed a message. */
  hasGapAt(revision: number, storeGeneration: number): boolean {
    if (this.self.bus.hasBacklog?.(nodeDownSubject(this.self.name))) return false; // It is still receiving.
    return !this.hasSentSnapshot || this.#generation !== storeGeneration || this.#position.hasGapAt(revision);
  }

  /** The revision that an agent with a gap at `revision` has reached by now, unless it has missed a message. */
  expectedAfter(revision: number): number {
    return Math.max(this.#position.current ?? 0, revision + 1);
  }

  /** Whether the pod is on this node, or was until recently. */
  has(key: string, uid: string): boolean {
    return this.#sent.get(key)?.uid === uid || this.#recent.has(uid);
  }

  /**
   * Throws ServiceUnavailableError after `stop`. A request can outlast its link, and the cache then lacks the node's
   * pods. An agent would take their absence for an order to stop them.
   */
  assertHeld(): void {
    if (this.#stopped)
      throw new ServiceUnavailableError(`the node link of ${this.self.name} has moved to another host`);
  }

  /** Returns a snapshot of the node's pods for the agent. Later changes are sent relative to it. */
  snapshot(cache: ResourceCache): DesiredPods {
    this.assertHeld();
    const entries = this.pods.entries(cache, this.self.name).filter(({ object }) => this.agent.takes(object as Pod));
    const keys = new Set(entries.map(({ key }) => key));
    for (const key of this.#sent.keys()) if (!keys.has(key)) this.#forget(key);
    const mayWithhold = this.agent.understandsWithheldPods;
    const oversized = oversizedPods(mayWithhold ? entries : []);
    const pods: Pod[] = [];
    const withheld: string[] = [];
    for (const entry of entries) {
      const pod = entry.object as Pod;
      const isSendable = this.#tryRemember(entry.key, pod) !== undefined && !oversized.has(entry);
      if (isSendable || !mayWithhold) pods.push(pod);
      else withheld.push(entry.uid);
    }
    for (const { key } of oversized)
      skipItem('pod-feed', `pods/${key}`, `the pods of node ${this.self.name} are too large for one snapshot`);
    const { storeGeneration, revision } = cache;
    this.#generation = storeGeneration;
    this.#position.begin(revision);
    const desired = { storeGeneration, revision, pods, token: this.self.token, ...this.#announcePolicies() };
    return withheld.length > 0 ? { ...desired, withheld } : desired;
  }

  async resend(): Promise<void> {
    const cache = await this.pods.cache();
    if (this.#stopped) return;
    const desired = this.snapshot(cache);
    tryItem('pod-feed', `nodes/${this.self.name}`, () => this.#publish({ desired }));
  }

  readonly #listener: NodeListener = {
    changed: (changes) => this.#onChanges(changes),
    onReloaded: () => void this.resend(),
  };

  #onChanges(changes: readonly ChangeEvent[]): void {
    const after = this.#position.current;
    // The agent gets a snapshot with its next registration or heartbeat.
    if (after === undefined || this.#stopped) return;
    const { storeGeneration, revision } = changes.at(-1)!;
    if (storeGeneration !== this.#generation) return void this.resend();
    const { pods, removed } = this.#differences(changes);
    if (pods.length === 0 && removed.length === 0) return;
    this.#position.move(revision);
    // If the changes are too large for the bus, the next heartbeat reveals the gap.
    const changed = {
      storeGeneration,
      after,
      revision,
      pods,
      removed,
      token: this.self.token,
      ...this.#announcePolicies(),
    };
    tryItem('pod-feed', `nodes/${this.self.name}`, () => this.#publish({ changed }));
  }

  #announcePolicies(): Pick<DesiredPods, 'hasPolicies'> {
    return this.policies.announceBeforePods(this.self.name) ? { hasPolicies: true } : {};
  }

  #differences(changes: readonly ChangeEvent[]): Pick<Parameters<NodeDownProtocol['changed']>[0], 'pods' | 'removed'> {
    const pods = new Map<string, Pod>();
    const removed = new Map<string, { namespace: string; name: string; uid: string }>();
    for (const { kind, key, entry } of changes) {
      if (!entry) continue;
      if (kind === 'deleted') {
        removed.set(entry.uid, { namespace: entry.namespace ?? '', name: entry.name, uid: entry.uid });
        pods.delete(key);
        this.#forget(key);
      } else if (this.agent.takes(entry.object as Pod) && this.#tryRemember(key, entry.object as Pod))
        pods.set(key, entry.object as Pod);
    }
    return { pods: [...pods.values()], removed: [...removed.values()] };
  }

  #tryRemember(key: string, pod: Pod): boolean | undefined {
    return tryItem('pod-feed', `pods/${key}`, () => this.#remember(key, pod));
  }

  /** Records the pod. Returns true if it must be sent to the agent. */
  #remember(key: string, pod: Pod): boolean {
    const concern = agentFingerprint(pod, this.order.foreignReadiness(pod));
    const known = this.#sent.get(key);
    if (known?.concern === concern) return false;
    const mentions = referencedConfig(pod);
    this.config.add(mentions);
    if (known) this.config.remove(known.mentions);
    this.#sent.set(key, { uid: pod.metadata.uid, concern, mentions });
    return true;
  }

  #forget(key: string): void {
    const known = this.#sent.get(key);
    if (!known) return;
    this.#sent.delete(key);
    this.#recent.add(known.uid);
    this.order.forget(known.uid);
    for (const uid of this.#recent) if (this.#recent.size > LATELY_MAX) this.#recent.delete(uid);
    this.config.remove(known.mentions);
  }

  #publish(message: { [M in keyof NodeDownProtocol]?: Parameters<NodeDownProtocol[M]>[0] }): void {
    this.self.bus.publish(nodeDownSubject(this.self.name), message);
  }
}
