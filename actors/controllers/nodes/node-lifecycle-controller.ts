/**
 * Updates node conditions and taints from missed heartbeats and reported conditions:
 * https://kubernetes.io/docs/concepts/architecture/nodes/. The grace period counts only time in which the control plane
 * itself was connected. While most nodes are silent at once, only those of a lost zone are tainted as unreachable.
 * With `--fast-replacement`, the grace period ends early for a node that its neighbors have lost.
 */
import type { Condition, Node, ObjectKey, Pod } from '../../../schemas/meta/object.js';
import { setCondition } from '../../../schemas/meta/conditions.js';
import { formatTime } from '../../../schemas/meta/time.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import type { NodeHeartbeats } from '../../../runtime/reconcile/node-heartbeats.js';
import { podsHome } from '../../../runtime/shards/ranking.js';
import type { View } from '../../../runtime/views/view.js';
import type { SiteLookup } from '../../../runtime/reconcile/site-lookup.js';
import { inBatches } from '../in-batches.js';
import { confirmedSilentNodes, silentConditions, taintsFor } from './node-health.js';
import { type NodeItem, nodesView } from '../node-view.js';
import { isFinished, type PodItem, podsView } from '../pod-view.js';
import { unlessGone } from '../write-errors.js';
import type { SilentNodes } from './silent-nodes.js';
import { gracePeriodMs, SiteProbes } from './site-silence.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { LOSS_MS, Witnesses } from './replacement/witnesses.js';
import type { FastReplacement } from '../../../schemas/kinds/core/node-failure.js';

/** Cannot collide with a node's name, which is a DNS name. */
const MONITOR = '*';
const PERIOD_MS = 5_000;
const PERIOD_MIN_MS = 500;
/**
 * About half of Kubernetes' default. Agents send a heartbeat every 5 s, and a node that has missed four is probed
 * directly before it counts as silent.
 */
const GRACE_MS = 20_000;

const REASON = 'NodeNotReady';

export class NodeLifecycleController implements Controller {
  readonly name = 'node-controller';
  readonly home = podsHome;
  readonly concurrency = 16;
  /** The monotonic time at which each node's grace period starts at the earliest. */
  readonly #known = new Map<string, number>();
  /** Nodes whose conditions this controller has set to Unknown. */
  readonly #markedUnknown = new Set<string>();
  readonly #siteProbes: SiteProbes;
  /** The grace period of each node in a site, as of the last run. */
  #siteGraceMs = new Map<string, number>();
  readonly #witnesses: Witnesses | undefined;
  /** The nodes that their neighbors have lost for long enough, as of the last run. */
  #lost: ReadonlySet<string> = new Set();
  #context!: ControllerContext;
  #nodes!: View<NodeItem>;
  #pods!: View<PodItem>;
  #connectedSinceMs = 0;
  #checkedMs = 0;

  constructor(
    private readonly heartbeats: NodeHeartbeats,
    private readonly silence: SilentNodes,
    private readonly graceMs = GRACE_MS,
    private readonly sites?: Pick<SiteLookup, 'get' | 'load'>,
    fastReplacement?: FastReplacement,
  ) {
    // An administrator who raises the grace period expects no pod to move before it ends.
    if (fastReplacement === 'on') this.#witnesses = new Witnesses(heartbeats, graceMs > GRACE_MS ? graceMs : LOSS_MS);
    this.#siteProbes = new SiteProbes(heartbeats);
  }

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#connectedSinceMs = this.#checkedMs = context.clock.monotonic();
    [this.#nodes, this.#pods] = await Promise.all([context.views.of(nodesView), context.views.of(podsView)]);
    context.watch(this.#nodes, (_, key) => [key]);
    if (this.#witnesses)
      context.watchChanges(this.#nodes, ({ before, after }) =>
        deepEqual(before?.findings, after?.findings) ? [] : [MONITOR],
      );
    context.enqueue(MONITOR);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    if (key === MONITOR) return this.#monitor();
    const node = this.#nodes.get(key);
    if (node) await this.#syncNode(node, client);
    else this.#forget(key);
    return done;
  }

  #forget(name: string): void {
    this.#known.delete(name);
    this.#markedUnknown.delete(name);
  }

  /**
   * Finds the silent nodes and enqueues those whose state changed. Every quiet node is probed directly on each run,
   * because it may be reachable again while no host serves its node-link. Silent nodes in sites are probed less often.
   */
  async #monitor(): Promise<Outcome> {
    await this.sites?.load();
    const now = this.#context.clock.monotonic();
    // This process was suspended, so it could not have received heartbeats.
    if (now - this.#checkedMs > 2 * PERIOD_MS) this.#connectedSinceMs = now;
    this.#restartShortenedGrace(now);
    this.#probeSiteNodes(now);
    this.#findLost(now);
    const isKnownSilent = (name: string) => this.silence.isSilent(name) && this.sites?.get(name) !== undefined;
    const quiet = this.#quietNodes().filter((name) => !isKnownSilent(name));
    const confirmed: ReadonlySet<string> = quiet.length > 0 ? await this.heartbeats.confirmSilent(quiet) : new Set();
    this.#checkedMs = this.#context.clock.monotonic();
    this.#findLost(this.#checkedMs); // A neighbor may have got an answer during the pings.
    const silent = new Set(this.#quietNodes().filter((name) => confirmed.has(name) || isKnownSilent(name)));
    const nodes = [...this.#nodes.all()].map(([, node]) => node);
    const changed = this.silence.set(silent, confirmedSilentNodes(nodes, silent));
    for (const name of changed) this.#context.enqueue(name);
    if (!this.#witnesses) return again(this.#untilNextCheckMs());
    this.silence.setDead(new Set(nodes.filter((node) => this.#isDead(node)).map(({ name }) => name)));
    const untilLossMs = Math.max(PERIOD_MIN_MS, this.#witnesses.nextDueMs(now) - this.#checkedMs);
    return again(Math.min(this.#untilNextCheckMs(), untilLossMs));
  }

  #findLost(now: number): void {
    if (!this.#witnesses) return;
    const nodes = [...this.#nodes.all()].map(([, node]) => node);
    this.#lost = this.#witnesses.findLost(nodes, now);
  }

  /** The neighbors' word is not enough. A simulated node needs no witness, because its pods exist only in its agent. */
  #isDead({ name, conditions, isSimulated }: NodeItem): boolean {
    if (this.silence.isConfirmed(name)) return this.#lost.has(name) || isSimulated === true;
    return this.#lost.has(name) && conditions['Ready'] === 'False';
  }

  /** A node cannot have kept to a heartbeat interval that it has only just received. */
  #restartShortenedGrace(now: number): void {
    for (const [name, beforeMs] of this.#siteGraceMs)
      if (this.#graceMsOf(name) < beforeMs && this.#known.has(name) && !this.silence.isSilent(name))
        this.#known.set(name, now);
    this.#siteGraceMs = new Map();
    for (const [, { name }] of this.#nodes.all())
      if (this.sites?.get(name)) this.#siteGraceMs.set(name, this.#graceMsOf(name));
  }

  #probeSiteNodes(now: number): void {
    const nodes = [...this.#nodes.all()].flatMap(([, { name }]) => {
      const site = this.sites?.get(name);
      return site ? [{ name, site, quietMs: now - this.#lastHeartbeatMs(name, now) }] : [];
    });
    this.#siteProbes.probeOverdue(nodes, now);
  }

  #graceMsOf(name: string): number {
    return gracePeriodMs(this.sites?.get(name), this.graceMs);
  }

  /** Checks earlier if a node's grace period ends sooner, because its pods receive traffic until then. */
  #untilNextCheckMs(): number {
    const now = this.#context.clock.monotonic();
    let nextMs = PERIOD_MS;
    for (const [, { name }] of this.#nodes.all()) {
      const leftMs = this.#graceMsOf(name) - (now - this.#lastHeartbeatMs(name, now));
      if (leftMs >= 0) nextMs = Math.min(nextMs, leftMs + 1);
    }
    return Math.max(nextMs, PERIOD_MIN_MS);
  }

  #quietNodes(): string[] {
    const now = this.#context.clock.monotonic();
    return [...this.#nodes.all()].map(([, { name }]) => name).filter((name) => this.#isQuiet(name, now));
  }

  #isQuiet(name: string, now: number): boolean {
    return now - this.#lastHeartbeatMs(name, now) > this.#graceMsOf(name) || this.#isLostAndUnheard(name, now);
  }

  /** A reconnection of the control plane does not restart this time, because the neighbors have watched meanwhile. */
  #isLostAndUnheard(name: string, now: number): boolean {
    if (!this.#lost.has(name)) return false;
    const knownMs = this.#known.get(name) ?? now;
    return now - Math.max(this.heartbeats.lastSeen(name) ?? knownMs, knownMs) >= this.#witnesses!.lossMs;
  }

  #lastHeartbeatMs(name: string, now: number): number {
    let known = this.#known.get(name);
    if (known === undefined) this.#known.set(name, (known = now));
    // Ignore heartbeats from an earlier node with the same name.
    const lastSeenMs = Math.max(this.heartbeats.lastSeen(name) ?? known, known);
    return Math.max(lastSeenMs, this.#connectedSinceMs, this.heartbeats.connectedSinceMs);
  }

  async #syncNode({ name, uid, conditions, lacksRuntime }: NodeItem, client: ResourceClient): Promise<void> {
    const now = formatTime(this.#context.clock.now());
    // The node has reported to another host since. Its heartbeats arrive here slightly later than its conditions.
    if (conditions['Ready'] !== 'Unknown' && this.#markedUnknown.delete(name))
      this.#known.set(name, this.#context.clock.monotonic());
    // A heartbeat may have arrived since the last monitor run. In that case the node's own report stands.
    const isSilent = this.silence.isSilent(name) && this.#isQuiet(name, this.#context.clock.monotonic());
    if (isSilent) await this.#markUnknown(name, uid, now, client);
    if (lacksRuntime) await this.#markPodsNotReady(name, now, client);
    // A node that is waiting for a host to admit it is still Unknown, but no longer unreachable.
    const sinceHeardMs = this.#context.clock.monotonic() - (this.heartbeats.lastSeen(name) ?? Number.NEGATIVE_INFINITY);
    const isHeard = sinceHeardMs <= this.graceMs;
    const isConfirmed = isSilent || isHeard ? isSilent && this.silence.isConfirmed(name) : undefined;
    await unlessGone(
      client.update<Node>('nodes', name, uid, (node) => {
        const taints = taintsFor(node, isConfirmed, now);
        if (taints === node.spec?.taints || (taints.length === 0 && !node.spec?.taints)) return undefined;
        return { ...node, spec: { ...node.spec, taints: taints.length > 0 ? [...taints] : undefined } };
      }),
    );
  }

  async #markUnknown(name: string, uid: string, now: string, client: ResourceClient): Promise<void> {
    let wasReady = false;
    const isNoted = await unlessGone(
      client.updateStatus<Node>('nodes', name, uid, (node) => {
        const old = node.status?.conditions as unknown as readonly Condition[] | undefined;
        const conditions = silentConditions(node, now);
        wasReady = old?.some(({ type, status }) => type === 'Ready' && status === 'True') ?? false;
        return conditions === old ? undefined : ({ ...node.status, conditions } as unknown as Node['status']);
      }),
    );
    if (isNoted) this.#markedUnknown.add(name);
    if (!wasReady) return;
    const node = { apiVersion: 'v1', kind: 'Node', metadata: { name, uid } };
    this.#context.events.record(node, 'Normal', REASON, `Node ${name} status is now: NodeNotReady`);
    await this.#markPodsNotReady(name, now, client);
  }

  /** For a node whose agent cannot report its pods. */
  async #markPodsNotReady(node: string, now: string, client: ResourceClient): Promise<void> {
    const ready = [...this.#pods.by('node', node)].filter((pod) => pod.ready && !isFinished(pod));
    await inBatches(ready, async ({ key, uid, namespace, name }) => {
      const change = (pod: Pod): Pod['status'] | undefined => {
        const old = pod.status?.conditions as unknown as readonly Condition[];
        const previous = old?.find(({ type }) => type === 'Ready');
        if (previous?.status !== 'True') return undefined;
        const conditions = setCondition(old, { ...previous, status: 'False', lastTransitionTime: now }, now);
        return { ...pod.status, conditions } as unknown as Pod['status'];
      };
      if (await unlessGone(client.updateStatus<Pod>('pods', key, uid, change))) {
        const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { namespace, name, uid } };
        this.#context.events.record(pod, 'Warning', REASON, 'Node is not ready');
      }
    });
  }
}
