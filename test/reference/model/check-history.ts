/**
 * Checks a history of commits against Kubernetes' scheduling rules: each binding is checked against all earlier ones.
 * Used by simulations; see `placement.ts`.
 */
import type { Cluster, Namespace, Node, Pod } from './objects.js';
import { whyNot } from './placement.js';

/** One commit. An undefined `object` means a deletion. */
export type Change = { readonly atMs: number; readonly key: string } & (
  | { readonly type: 'pods'; readonly object: Pod | undefined }
  | { readonly type: 'nodes'; readonly object: Node | undefined }
  | { readonly type: 'namespaces'; readonly object: Namespace | undefined }
);

export interface BrokenRule {
  readonly pod: string;
  readonly node: string;
  /** Why the model rejects the node at the time of the binding. Empty if the node did not exist. */
  readonly reasons: readonly string[];
  readonly atMs: number;
}

export interface HistoryCheckOptions {
  /**
   * How long a decision may take to reach the store. Bindings within this window may have been decided in any order,
   * based on the labels, taints and pods of any moment in it. With 0, each binding is checked against the state after
   * the previous commit.
   */
  readonly windowMs?: number;
}

/** A snapshot of past state. Current bindings are applied on top of it. */
interface Facts {
  readonly untilMs: number;
  readonly nodes: readonly Node[];
  readonly namespaces: readonly Namespace[];
  readonly pods: ReadonlyMap<string, Pod>;
}

interface Bind {
  readonly pod: Pod;
  readonly atMs: number;
}

export class HistoryCheck {
  readonly broken: BrokenRule[] = [];
  /** The number of bindings checked, to tell a check that saw nothing from one that found no violation. */
  judged = 0;
  readonly #windowMs: number;
  readonly #nodes = new Map<string, Node>();
  readonly #namespaces = new Map<string, Namespace>();
  readonly #pods = new Map<string, Pod>();
  #past: Facts[] = [];
  /** Committed bindings that have not yet been shown to be valid. */
  #doubtful: Bind[] = [];

  constructor({ windowMs = 0 }: HistoryCheckOptions = {}) {
    this.#windowMs = windowMs;
  }

  /** Call this in commit order. */
  see(change: Change): void {
    this.#giveUp(change.atMs);
    if (this.#windowMs > 0) this.#past.push(this.#facts(change.atMs));
    this.#past = this.#past.filter(({ untilMs }) => untilMs >= change.atMs - this.#windowMs);
    const bind = this.#apply(change);
    if (bind) this.#doubtful.push(bind);
    this.#judgeAll();
    if (this.#windowMs === 0) this.#giveUp(Number.POSITIVE_INFINITY);
  }

  /** Finishes the history and returns the violations. */
  end(): readonly BrokenRule[] {
    this.#giveUp(Number.POSITIVE_INFINITY);
    return this.broken;
  }

  #apply(change: Change): Bind | undefined {
    const { key, object, atMs } = change;
    const before = change.type === 'pods' ? this.#pods.get(key) : undefined;
    const kept: Map<string, unknown> = { pods: this.#pods, nodes: this.#nodes, namespaces: this.#namespaces }[
      change.type
    ];
    if (object) kept.set(key, object);
    else kept.delete(key);
    if (change.type !== 'pods' || !before) return undefined; // A pod created with a nodeName was not scheduled.
    this.#doubtful = this.#doubtful.map((bind) =>
      bind.pod.metadata.uid === change.object?.metadata.uid ? { ...bind, pod: change.object! } : bind,
    );
    const isBind =
      change.object?.spec.nodeName !== undefined &&
      before.spec.nodeName === undefined &&
      before.metadata.uid === change.object.metadata.uid;
    return isBind ? { pod: change.object, atMs } : undefined;
  }

  #facts(untilMs: number): Facts {
    return {
      untilMs,
      nodes: [...this.#nodes.values()],
      namespaces: [...this.#namespaces.values()],
      pods: new Map(this.#pods),
    };
  }

  /** Accepts the bindings that are now valid, one at a time, as each affects the next. */
  #judgeAll(): void {
    for (;;) {
      const allowed = this.#doubtful.find((bind) => this.#isAllowed(bind));
      if (!allowed) return;
      this.#doubtful = this.#doubtful.filter((bind) => bind !== allowed);
      this.judged++;
    }
  }

  #isAllowed(bind: Bind): boolean {
    if (this.#reasons(bind, this.#facts(bind.atMs))?.length === 0) return true;
    return this.#past.some(
      (facts) => facts.untilMs >= bind.atMs - this.#windowMs && this.#reasons(bind, facts)?.length === 0,
    );
  }

  #reasons({ pod }: Bind, facts: Facts): readonly string[] | undefined {
    const node = facts.nodes.find(({ metadata }) => metadata.name === pod.spec.nodeName);
    return node && whyNot(pod, node, this.#clusterAt(facts));
  }

  /** Combines the pods bound now, in their state at the snapshot, with the pods that were running then. */
  #clusterAt({ nodes, namespaces, pods }: Facts): Cluster {
    const doubtful = new Set(this.#doubtful.map(({ pod }) => pod.metadata.uid));
    const all = new Map<string | undefined, Pod>();
    for (const pod of pods.values()) if (pod.spec.nodeName) all.set(pod.metadata.uid, pod);
    for (const pod of this.#pods.values()) {
      const then = pods.get(keyOf(pod));
      const { nodeName } = pod.spec;
      if (!nodeName) continue;
      const isSame = then?.metadata.uid === pod.metadata.uid;
      all.set(pod.metadata.uid, isSame ? { ...then!, spec: { ...then!.spec, nodeName } } : pod);
    }
    return { nodes, namespaces, pods: [...all.values()].filter(({ metadata }) => !doubtful.has(metadata.uid)) };
  }

  /** Reports bindings that are still not valid after the window. Their pods still count as running. */
  #giveUp(nowMs: number): void {
    const late = this.#doubtful.filter(
      ({ atMs }) => atMs < nowMs - this.#windowMs || nowMs === Number.POSITIVE_INFINITY,
    );
    for (const bind of late) {
      const reasons = this.#reasons(bind, this.#facts(nowMs)) ?? [];
      this.broken.push({ pod: keyOf(bind.pod), node: bind.pod.spec.nodeName!, reasons, atMs: bind.atMs });
      this.#doubtful = this.#doubtful.filter((other) => other !== bind);
      this.judged++;
    }
    if (late.length > 0) this.#judgeAll();
  }
}

const keyOf = ({ metadata }: Pod): string => `${metadata.namespace ?? 'default'}/${metadata.name}`;

/** Checks a whole history. Returns an empty list if every binding was valid. */
export function checkHistory(changes: Iterable<Change>, options: HistoryCheckOptions = {}): readonly BrokenRule[] {
  const check = new HistoryCheck(options);
  for (const change of changes) check.see(change);
  return check.end();
}
