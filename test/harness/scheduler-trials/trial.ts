/**
 * Runs the real auctioneer and bidders against the model. The scheduler sees objects through a `Blindfold`, and the
 * model judges its decisions by the unmodified objects. Bindings and declines are checked as they happen, and pending
 * pods once the cluster has settled.
 */
import { applyMatchLabelKeys } from '../../../schemas/kinds/pod/pod-match-label-keys.js';
import { type Cluster, hasFinished, less, type Namespace, type Node, type Pod } from '../../reference/model/objects.js';
import { isGated, tally, whyNot } from '../../reference/model/placement.js';
import { refusal } from '../../reference/model/volume-rules.js';
import type { Recorded } from '../stage/controller-fakes.js';
import { Hall } from '../stage/hall.js';
import { StorageProvisioner } from './storage-provisioner.js';

export interface TrialOptions {
  readonly blindfold?: Blindfold;
  readonly poolNodesMax?: number;
  /**
   * Enables preemption. Failure messages are then not checked, because the model does not know about nominated nodes.
   */
  readonly preempts?: boolean;
  /** How many microtask turns a binding takes. */
  readonly bindTurns?: () => number;
}

/**
 * Changes the objects that the scheduler sees. Removing the fields of a rule simulates a scheduler without that rule.
 */
export interface Blindfold {
  readonly node?: (node: Node) => Node;
  readonly pod?: (pod: Pod) => Pod;
}

const BACK_OFF_MAX_MS = 10_000;
const MESSAGE = /^0\/(\d+) nodes are available: (.*?)\.(?: (?:no new claims to deallocate, )?preemption: .*)?$/;

const keyOf = ({ metadata }: Pod): string => `${metadata.namespace}/${metadata.name}`;

/** Returns the pod without the node that is reserved for it. */
const free = (pod: Pod): Pod => ({ ...pod, spec: less(pod.spec, 'nodeName') as Pod['spec'] });

export class Trial {
  readonly violations: string[] = [];
  /** How many declines gave each reason. */
  readonly declines = new Map<string, number>();
  /** The number of decisions that were checked. */
  cases = 0;
  bound = 0;
  evictions = 0;
  readonly storage: StorageProvisioner;
  readonly #hall: Hall;
  readonly #blindfold: Blindfold;
  readonly #judgesWords: boolean;
  readonly #nodes = new Map<string, Node>();
  readonly #pods = new Map<string, Pod>();
  readonly #namespaces = new Map<string, Namespace>();
  readonly #leaving = new Set<string>();
  /** Keys of pods that were awarded a node but are not yet bound. */
  readonly #unbound = new Set<string>();
  /** Awards that are not yet checked, by pod UID. */
  readonly #awarded = new Map<string, { readonly key: string; readonly node: string }>();

  constructor({ blindfold = {}, poolNodesMax, preempts = false, bindTurns }: TrialOptions = {}) {
    this.#judgesWords = !preempts;
    this.#blindfold = blindfold;
    this.#hall = new Hall(undefined, poolNodesMax);
    this.storage = new StorageProvisioner(this.#hall.store);
    this.#hall.heard = (event) => this.#heard(event);
    this.#hall.awarded = ({ pods }) => {
      if (this.#awarded.size === 0) queueMicrotask(() => this.#judgeAwards());
      for (const { key, uid, node } of pods) {
        this.#awarded.set(uid, { key, node });
        this.#unbound.add(key);
      }
    };
    this.#hall.store.listen('pods', (key, before, after) => this.#podChanged(key, before, after));
    if (bindTurns) this.#bindSlowly(bindTurns);
  }

  #bindSlowly(turns: () => number): void {
    const { client } = this.#hall;
    const bind = client.bind.bind(client);
    client.bind = async (key, message) => {
      for (let i = turns(); i > 0; i--) await Promise.resolve();
      return bind(key, message);
    };
  }

  async open(): Promise<void> {
    await this.#hall.auctioneer.start();
    await this.settle();
  }

  /**
   * Runs until the cluster has settled: long enough for backoff to expire, but far shorter than the periodic retry of
   * all pods.
   */
  async settle(): Promise<void> {
    await this.#settleStorage();
    for (let waitedMs = 0; waitedMs < 2 * BACK_OFF_MAX_MS && this.waiting.length > 0; waitedMs += BACK_OFF_MAX_MS / 4) {
      this.#hall.clock.jump(BACK_OFF_MAX_MS / 4);
      await this.#settleStorage();
      this.#endEvicted();
      await this.#hall.settle();
    }
  }

  /** Pods that have won a node wait until their volumes are bound. */
  async #settleStorage(): Promise<void> {
    const turns = this.storage.all('classes').length > 0 ? 2_000 : undefined;
    do await this.#hall.settle(turns);
    while (this.storage.work());
  }

  // The true state of the cluster, without the blindfold.

  get cluster(): Cluster {
    return {
      ...this.storage.facts,
      nodes: [...this.#nodes.values()],
      pods: [...this.#pods.values()],
      namespaces: [...this.#namespaces.values()],
    };
  }

  get waiting(): Pod[] {
    return [...this.#pods.values()].filter((pod) => !pod.spec.nodeName && !hasFinished(pod) && !isGated(pod));
  }

  putNode(node: Node): void {
    this.#nodes.set(node.metadata.name, node);
    this.#show('nodes', this.#blindfold.node?.(node) ?? node);
  }

  removeNode(name: string): void {
    this.#nodes.delete(name);
    this.#hall.store.remove('nodes', name);
  }

  putNamespace(namespace: Namespace): void {
    this.#namespaces.set(namespace.metadata.name, namespace);
    this.#show('namespaces', namespace);
  }

  /** Creates or updates a pod. */
  putPod(pod: Pod): void {
    const key = keyOf(pod);
    this.#pods.set(key, pod);
    const shown = structuredClone(this.#blindfold.pod?.(pod) ?? pod);
    applyMatchLabelKeys(shown); // As on pod creation.
    const known = (this.#hall.store.of('pods').get(key)?.['status'] ?? {}) as object;
    this.#show('pods', { ...shown, status: { ...known, ...shown.status } });
  }

  removePod(pod: Pod): void {
    this.#pods.delete(keyOf(pod));
    this.#hall.store.remove('pods', keyOf(pod));
  }

  #show(type: string, object: object): void {
    this.#hall.store.put(type, object);
  }

  // Observes the writes of the scheduler.

  #podChanged(key: string, before: any, after: any): void {
    const node = after?.status?.nominatedNodeName;
    if (this.#judgesWords && before?.status?.nominatedNodeName !== node && after && !after.spec.nodeName)
      this.#kept(key, node);
    if (before && after?.metadata.deletionTimestamp && !before.metadata.deletionTimestamp) this.#evicted(key);
    if (!after?.spec.nodeName || !before || before.spec.nodeName) return;
    const pod = this.#pods.get(key)!;
    const given = this.#awarded.get(after.metadata.uid)?.node ?? pod.spec.nodeName;
    if (given !== after.spec.nodeName) this.#broken(pod, `was bound to ${after.spec.nodeName}, and given ${given}`);
    this.#unbound.delete(key);
  }

  /** While its volumes are being bound, a pod counts as running on its nominated node. */
  #kept(key: string, node: string | undefined): void {
    this.#judgeAwards();
    const pod = this.#pods.get(key)!;
    if (node === undefined) {
      this.#pods.set(key, free(pod));
      return;
    }
    this.cases++;
    const reasons = this.#whyNot({ key, node });
    if (reasons.length > 0) this.#broken(pod, `was kept a place on ${node}: ${reasons.join(', ')}`);
    this.#pods.set(key, { ...pod, spec: { ...pod.spec, nodeName: node } });
  }

  #statusOf(pod: Pod): any {
    return this.#hall.store.of('pods').get(keyOf(pod))!['status'];
  }

  /** Checks an eviction by the scheduler. Pods that the scenario deleted are already terminating and are skipped. */
  #evicted(key: string): void {
    const pod = this.#pods.get(key)!;
    if (pod.metadata.deletionTimestamp) return;
    this.#judgeAwards();
    this.evictions++;
    const priority = pod.spec.priority ?? 0;
    const isPreemptor = ({ spec }: Pod) => (spec.priority ?? 0) > priority && spec.preemptionPolicy !== 'Never';
    if (!this.waiting.some(isPreemptor)) this.#broken(pod, 'was evicted for nobody');
    this.#pods.set(key, { ...pod, metadata: { ...pod.metadata, deletionTimestamp: '2026-06-01T00:00:00Z' } });
    this.#leaving.add(key);
  }

  /** Removes evicted pods, as a node agent would. */
  #endEvicted(): void {
    for (const key of this.#leaving) this.removePod(this.#pods.get(key)!);
    this.#leaving.clear();
  }

  /**
   * Awards go to the bidders of all pools at once, so their order is unknown. There must be an order in which each
   * award is valid after the earlier ones.
   */
  #judgeAwards(): void {
    const left = new Map(this.#awarded);
    this.#awarded.clear();
    // One of two identical pods may get the node that was reserved for the other.
    for (const { key } of left.values()) this.#pods.set(key, free(this.#pods.get(key)!));
    for (;;) {
      const allowed = [...left].find(([, award]) => this.#whyNot(award).length === 0);
      const [uid, award] = allowed ?? [...left][0] ?? [];
      if (!uid || !award) return;
      left.delete(uid);
      this.#judge(award);
    }
  }

  #whyNot({ key, node: name }: { key: string; node: string }): readonly string[] {
    const node = this.#nodes.get(name);
    return node ? whyNot(free(this.#pods.get(key)!), node, this.cluster) : ['there is no such node'];
  }

  #judge(award: { key: string; node: string }): void {
    const pod = this.#pods.get(award.key)!;
    const reasons = this.#whyNot(award);
    this.cases++;
    this.bound++;
    if (reasons.length > 0) this.#broken(pod, `was given ${award.node}: ${reasons.join(', ')}`);
    if (isGated(pod)) this.#broken(pod, 'was given a place in spite of its gates');
    this.#pods.set(award.key, { ...pod, spec: { ...pod.spec, nodeName: award.node } });
  }

  #heard({ reason, message, involved }: Recorded): void {
    if (reason !== 'FailedScheduling') return;
    const pod = [...this.#pods.values()].find(({ metadata }) => metadata.name === involved.name);
    if (!pod) return;
    this.#judgeAwards();
    if (!this.#judgesWords) return;
    this.cases++;
    const why = refusal(pod, this.cluster);
    if (why) {
      this.declines.set(why.replace(/"[^"]*"/g, '…'), 1);
      if (MESSAGE.exec(message)?.[2] !== why) this.#broken(pod, `was told ${message}; it is ${why}`);
      return;
    }
    const expected = tally(free(pod), this.cluster);
    for (const [why] of expected) this.declines.set(why, (this.declines.get(why) ?? 0) + 1);
    const words = [...expected].map(([why, nodes]) => `${nodes} ${why}`).sort((a, b) => (a < b ? -1 : 1));
    const [, nodes, told] = MESSAGE.exec(message) ?? [];
    if (this.#nodes.size === 0) {
      if (message !== 'no nodes available to schedule pods')
        this.#broken(pod, `was declined without nodes: ${message}`);
    } else if (Number(nodes) !== this.#nodes.size || told !== words.join(', ')) {
      this.#broken(pod, `was told ${nodes}: ${told ?? message}; it is ${this.#nodes.size}: ${words.join(', ')}`);
    }
  }

  /** Checks a settled cluster: no pending pod fits a node, and every pending pod is marked Unschedulable. */
  judgeWaiting(): void {
    this.#judgeAwards();
    const { cluster } = this;
    for (const key of this.#unbound) this.#broken(this.#pods.get(key)!, 'was given a place and never bound');
    for (const pod of this.waiting) {
      const free = refusal(pod, cluster) ? [] : cluster.nodes.filter((node) => whyNot(pod, node, cluster).length === 0);
      if (free.length > 0) this.#broken(pod, `waits beside ${free.map(({ metadata }) => metadata.name).join(', ')}`);
      const scheduled = this.#statusOf(pod).conditions?.find(({ type }: any) => type === 'PodScheduled');
      if (scheduled?.reason !== 'Unschedulable')
        this.#broken(pod, `waits without a word: ${JSON.stringify(scheduled)}`);
    }
  }

  #broken(pod: Pod, what: string): void {
    this.violations.push(`${keyOf(pod)} ${what}\n  ${JSON.stringify({ ...pod.metadata, ...pod.spec })}`);
  }
}
