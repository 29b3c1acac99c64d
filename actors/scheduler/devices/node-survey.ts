/**
 * After the store may have lost writes, asks every node which claims it has prepared. A claim whose allocation,
 * reservation or pod the store lacks is unrecorded: its devices count as used, and its node is asked again, until the
 * store has caught up or the node has released it. The protocol specifies this (docs/concepts/protocol.md, Devices).
 */
import { nodeAskSubject } from '../../../bus/subjects.js';
import { validatePreparedClaims } from '../../../schemas/messages/node-link-check.js';
import { type AllocatedDevice, devicesKey, type PreparedClaim } from '../../../schemas/messages/prepared-claims.js';
import { keyOf } from '../../../schemas/meta/object.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import { sleep } from '../../../runtime/process/clock.js';
import type { View } from '../../../runtime/views/view.js';
import { isReachableNode, type NodeFacts } from '../facts/node-facts.js';
import { reaches } from './device-pool.js';
import type { DeviceState } from './device-state.js';
import { isReservedFor } from './pod-needs.js';

const ASK_MS = 2_000;
const REPEAT_MS = 1_000;
/** For a node that is known to be unreachable. */
const SLOW_REPEAT_MS = 10_000;

interface SurveyDependencies {
  readonly self: Pick<ActorContext, 'bus' | 'clock'>;
  readonly state: DeviceState;
  readonly nodes: View<NodeFacts>;
  /** How long to wait for silent nodes. 0 for a store that loses no commits. */
  readonly holdMs: number;
  readonly signal: AbortSignal;
  /** The survey is complete, or the unrecorded claims have changed. */
  onChange(): void;
}

export class NodeSurvey {
  /** By node. */
  readonly #unrecorded = new Map<string, readonly PreparedClaim[]>();
  /** The store generation for which the nodes are asked, and the one for which they have answered or timed out. */
  #started = 0;
  #completed = 0;

  constructor(private readonly deps: SurveyDependencies) {}

  /** Whether devices may be allocated and prepared. Starts a survey if one is due. */
  check(): boolean {
    const { claims, pods } = this.deps.state.views;
    const generation = this.deps.holdMs === 0 ? 0 : (claims.storeGeneration ?? 0) + (pods.storeGeneration ?? 0);
    if (generation !== this.#started) void this.#survey((this.#started = generation));
    return generation === this.#completed;
  }

  *unrecorded(): IterableIterator<{ readonly node: string; readonly claim: PreparedClaim }> {
    for (const [node, claims] of this.#unrecorded) for (const claim of claims) yield { node, claim };
  }

  devicesOf(claimUid: string): readonly AllocatedDevice[] | undefined {
    for (const { claim } of this.unrecorded()) if (claim.uid === claimUid) return claim.devices;
    return undefined;
  }

  async #survey(generation: number): Promise<void> {
    const { self, nodes, holdMs, signal } = this.deps;
    const answers = [...nodes.all()].flatMap(([name, node]) => {
      const answered = Promise.withResolvers<void>();
      void this.#follow(name, generation, answered.resolve);
      return isReachableNode(node) ? [answered.promise] : [];
    });
    const finished = new AbortController();
    const timeout = sleep(self.clock, holdMs, AbortSignal.any([signal, finished.signal])).catch(() => {});
    await Promise.race([Promise.all(answers), timeout]);
    finished.abort();
    if (this.#started !== generation || signal.aborted) return;
    this.#completed = generation;
    this.deps.onChange();
  }

  /** Asks the node until it has no unrecorded claims. */
  async #follow(name: string, generation: number, onAnswer: () => void): Promise<void> {
    const { self, nodes, signal } = this.deps;
    for (;;) {
      const claims = await this.#ask(name);
      if (this.#started !== generation || signal.aborted) return;
      const node = nodes.get(name);
      if (!node) this.#record(name, []);
      else if (claims)
        this.#record(
          name,
          claims.filter((claim) => this.#isUnrecorded(claim, node)),
        );
      if (claims || !node) onAnswer();
      if (!node || (claims && !this.#unrecorded.has(name))) return;
      await sleep(self.clock, isReachableNode(node) ? REPEAT_MS : SLOW_REPEAT_MS, signal).catch(() => {});
    }
  }

  async #ask(node: string): Promise<readonly PreparedClaim[] | undefined> {
    const ask = { id: '', address: `node/${node}`, method: 'preparedClaims', message: {}, from: 'system' as const };
    try {
      return validatePreparedClaims(await this.deps.self.bus.ask(nodeAskSubject(node), { ...ask, budgetMs: ASK_MS }));
    } catch {
      return undefined;
    }
  }

  #isUnrecorded({ namespace, name, uid, devices, pods }: PreparedClaim, node: NodeFacts): boolean {
    const { views, inventory } = this.deps.state;
    // Agents are untrusted, and must not block the devices of other nodes.
    const isForeign = ({ driver, pool }: AllocatedDevice) =>
      inventory.pool(`${driver}/${pool}`)?.reaches.every((reach) => reach.nodeName && !reaches(reach, node));
    if (devices.some(isForeign)) return false;
    const claim = views.claims.get(keyOf(namespace, name));
    const stored = claim?.metadata.uid === uid ? claim.status?.allocation : undefined;
    if (!stored || devicesKey(stored.devices?.results ?? []) !== devicesKey(devices)) return true;
    return pods.some((user) => {
      const pod = views.pods.get(keyOf(namespace, user.name));
      return pod?.metadata.uid !== user.uid || pod.spec.nodeName !== node.name || !isReservedFor(claim!, pod);
    });
  }

  #record(node: string, claims: readonly PreparedClaim[]): void {
    const { usage } = this.deps.state;
    const before = this.#unrecorded.get(node) ?? [];
    if (JSON.stringify(before) === JSON.stringify(claims)) return;
    for (const { uid } of before) usage.set(`node ${node}`, uid, undefined);
    for (const { uid, devices } of claims) usage.set(`node ${node}`, uid, devices);
    if (claims.length > 0) this.#unrecorded.set(node, claims);
    else this.#unrecorded.delete(node);
    this.deps.onChange();
  }
}
