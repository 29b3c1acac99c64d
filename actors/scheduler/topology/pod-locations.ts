/**
 * Tracks where pods are, for affinity and topology spread: bound pods, plus awards that no view shows yet. Counts are
 * maintained incrementally for the selectors in use. A new selector costs one scan of all pods.
 */
import type { Labels } from '../../../schemas/meta/label-selector.js';
import type { PodIdentity, PodRequest, PodTerm } from '../../../schemas/messages/auction.js';
import type { NodeFacts } from '../facts/node-facts.js';
import { PodCount } from './pod-count.js';
import { jointPredicate, type PodPredicate, type Selection, selectionKey, usesNamespaceLabels } from './pod-matcher.js';

const SELECTORS_MAX = 1024;
const TERMS_MAX = 4096;

export interface LocatedPod {
  readonly uid: string;
  readonly node: string;
  readonly identity: PodIdentity;
  readonly request: PodRequest;
  readonly isTerminating: boolean;
}

export interface Entry {
  readonly pod: LocatedPod;
  /** False for an award that no view shows yet. */
  readonly isObserved: boolean;
}

/** The pods that match a selector. */
interface Selected {
  readonly matches: PodPredicate;
  /** Topology spread does not count terminating pods. */
  readonly skipsTerminating: boolean;
  readonly usesNamespaces: boolean;
  readonly count: PodCount;
}

/**
 * How a term affects the pods that it matches:
 * - `repels`: required anti-affinity.
 * - `hard`: required affinity.
 * - a number: the weight of a preferred term, negative for anti-affinity.
 */
export type TermEffect = 'repels' | 'hard' | number;

/** An affinity or anti-affinity term. `count` counts the pods that declare it, not the pods that it matches. */
export interface TrackedTerm {
  readonly id: number;
  readonly term: PodTerm;
  readonly effect: TermEffect;
  readonly matches: PodPredicate;
  readonly count: PodCount;
}

/** `by` is 1 for a pod that is now counted, and -1 for one that no longer is. */
type LocationWatcher = (pod: LocatedPod, by: 1 | -1) => void;

export class PodLocations {
  readonly nodes = new Map<string, NodeFacts>();
  readonly #pods = new Map<string, Entry>();
  readonly #selected = new Map<string, Selected>();
  readonly #trackedTerms = new Map<string, TrackedTerm>();
  #termsByRequest = new WeakMap<PodRequest, readonly TrackedTerm[]>();
  /** Caches that are reset whenever the set of selectors or terms changes. */
  #matchingSelectors = new WeakMap<PodIdentity, readonly Selected[]>();
  #matchingTerms = new WeakMap<PodIdentity, readonly TrackedTerm[]>();
  readonly #domains = new Map<
    string,
    { readonly version: number; readonly number: number; readonly isWhole: boolean }
  >();
  #lastId = 0;
  #watchers: readonly LocationWatcher[] = [];
  /** Incremented when a node is added, removed or changed. */
  nodesVersion = 0;

  constructor(private readonly labelsOf: (namespace: string) => Labels | undefined = () => undefined) {}

  /** Calls `watcher` for all pods now, and then for each change. Returns a function that unsubscribes. */
  watch(watcher: LocationWatcher): () => void {
    for (const { pod } of this.#pods.values()) watcher(pod, 1);
    this.#watchers = [...this.#watchers, watcher];
    return () => (this.#watchers = this.#watchers.filter((other) => other !== watcher));
  }

  // Updates.

  setNode(facts: NodeFacts): void {
    const before = this.nodes.get(facts.name);
    if (before?.signature === facts.signature) return;
    this.nodes.set(facts.name, facts);
    this.#nodeChanged(before, facts);
  }

  dropNode(name: string): void {
    const before = this.nodes.get(name);
    if (!before) return;
    this.nodes.delete(name);
    this.#nodeChanged(before, undefined);
  }

  #nodeChanged(before: NodeFacts | undefined, after: NodeFacts | undefined): void {
    this.nodesVersion++;
    for (const { count } of this.#selected.values()) count.nodeChanged(before, after);
    for (const { count } of this.#trackedTerms.values()) count.nodeChanged(before, after);
  }

  /** Records a bound pod that a view shows as new or changed. */
  observe(pod: LocatedPod): void {
    this.#upsert({ pod, isObserved: true });
  }

  /** Counts an awarded pod immediately. Does nothing if the pod is already observed as bound. */
  award(pod: LocatedPod): void {
    if (!this.#pods.get(pod.uid)?.isObserved) this.#upsert({ pod, isObserved: false });
  }

  /** Removes a pod that the view no longer shows. Leaves an award in place. */
  removeObserved(uid: string): void {
    if (this.#pods.get(uid)?.isObserved) this.#remove(uid);
  }

  /** Removes an award that failed or whose pod is gone. Leaves an observed pod in place. */
  release(uid: string): void {
    if (this.#pods.get(uid)?.isObserved === false) this.#remove(uid);
  }

  /** Removes a pod temporarily. The caller must call `putBack` in the same turn. */
  takeOut(uid: string): Entry | undefined {
    const entry = this.#pods.get(uid);
    if (entry) this.#remove(uid);
    return entry;
  }

  putBack(entry: Entry): void {
    this.#upsert(entry);
  }

  #upsert(entry: Entry): void {
    const { pod } = entry;
    const known = this.#pods.get(pod.uid);
    this.#pods.set(pod.uid, entry);
    if (known && isSame(known.pod, pod)) return;
    if (known) this.#count(known.pod, -1);
    this.#count(pod, 1);
  }

  #remove(uid: string): void {
    const { pod } = this.#pods.get(uid)!;
    this.#pods.delete(uid);
    this.#count(pod, -1);
  }

  #count(pod: LocatedPod, by: 1 | -1): void {
    for (const { skipsTerminating, count } of this.#selectorsThatMatch(pod.identity)) {
      if (!skipsTerminating || !pod.isTerminating) count.change(pod.node, by);
    }
    for (const { count } of this.termsOf(pod.request)) count.change(pod.node, by);
    for (const watcher of this.#watchers) watcher(pod, by);
  }

  /** Drops the counts that depend on namespace labels. They are rebuilt on demand. */
  namespacesChanged(): void {
    for (const [key, { usesNamespaces }] of this.#selected) if (usesNamespaces) this.#selected.delete(key);
    this.#matchingSelectors = new WeakMap();
    this.#matchingTerms = new WeakMap();
  }

  // Queries.

  has(uid: string): boolean {
    return this.#pods.has(uid);
  }

  /** Returns the count of the pods that match all selections. */
  selected(selections: readonly Selection[], skipsTerminating: boolean): PodCount {
    const key = `${skipsTerminating ? 'live' : 'all'} ${selectionKey(selections)}`;
    const known = this.#selected.get(key);
    if (known) {
      // Reinsert the entry to keep the map in LRU order.
      this.#selected.delete(key);
      this.#selected.set(key, known);
      return known.count;
    }
    if (this.#selected.size >= SELECTORS_MAX) this.#evictOldestSelector();
    const selected: Selected = {
      matches: jointPredicate(selections, this.labelsOf),
      skipsTerminating,
      usesNamespaces: usesNamespaceLabels(selections),
      count: new PodCount(this.nodes),
    };
    this.#selected.set(key, selected);
    this.#matchingSelectors = new WeakMap();
    this.#countAll(selected);
    return selected.count;
  }

  #evictOldestSelector(): void {
    for (const [oldest] of this.#selected) {
      this.#selected.delete(oldest);
      return;
    }
  }

  #countAll({ matches, skipsTerminating, count }: Selected): void {
    const answers = new Map<PodIdentity, boolean>();
    for (const { pod } of this.#pods.values()) {
      if (skipsTerminating && pod.isTerminating) continue;
      let answer = answers.get(pod.identity);
      if (answer === undefined) answers.set(pod.identity, (answer = matches(pod.identity)));
      if (answer) count.change(pod.node, 1);
    }
  }

  matchesAll(selections: readonly Selection[], identity: PodIdentity): boolean {
    return jointPredicate(selections, this.labelsOf)(identity);
  }

  /** True if every node has the label `key`, and it has at most `domains` distinct values. */
  coversAllNodes(key: string, domains: number): boolean {
    const { number, isWhole } = this.#domainsOf(key);
    return isWhole && number <= domains;
  }

  /** Returns the number of distinct values of the label `key` among all nodes. */
  numberOfDomains(key: string): number {
    return this.#domainsOf(key).number;
  }

  #domainsOf(key: string): { readonly number: number; readonly isWhole: boolean } {
    let known = this.#domains.get(key);
    if (known?.version !== this.nodesVersion) {
      const values = new Set<string | undefined>();
      for (const { labels } of this.nodes.values()) values.add(labels[key]);
      const isWhole = !values.delete(undefined);
      known = { version: this.nodesVersion, number: values.size, isWhole };
      this.#domains.set(key, known);
    }
    return known;
  }

  get hasTerms(): boolean {
    return this.#trackedTerms.size > 0;
  }

  /** Returns a key that is equal for pods which the same tracked terms match. */
  matchingTermsKey(identity: PodIdentity): string {
    const terms = this.termsThatMatch(identity);
    return terms.length === 0 ? '' : terms.map(({ id }) => id).join(' ');
  }

  /** Returns the tracked terms that match a pod. They include terms that no placed pod currently declares. */
  termsThatMatch(identity: PodIdentity): readonly TrackedTerm[] {
    if (this.#trackedTerms.size === 0) return NO_TERMS;
    let terms = this.#matchingTerms.get(identity);
    if (!terms) {
      terms = [...this.#trackedTerms.values()].filter(({ matches }) => matches(identity));
      this.#matchingTerms.set(identity, terms);
    }
    return terms;
  }

  #selectorsThatMatch(identity: PodIdentity): readonly Selected[] {
    if (this.#selected.size === 0) return NO_SELECTORS;
    let selectors = this.#matchingSelectors.get(identity);
    if (!selectors) {
      selectors = [...this.#selected.values()].filter(({ matches }) => matches(identity));
      this.#matchingSelectors.set(identity, selectors);
    }
    return selectors;
  }

  /** Returns the affinity and anti-affinity terms that a request declares, and starts tracking them. */
  termsOf(request: PodRequest): readonly TrackedTerm[] {
    const { podAffinity, podAntiAffinity } = request;
    if (!podAffinity && !podAntiAffinity) return NO_TERMS;
    let tracked = this.#termsByRequest.get(request);
    if (!tracked) {
      tracked = [
        ...(podAntiAffinity?.required ?? []).map((term) => this.#track(term, 'repels')),
        ...(podAffinity?.required ?? []).map((term) => this.#track(term, 'hard')),
        ...(podAffinity?.preferred ?? []).map(({ weight, term }) => this.#track(term, weight)),
        ...(podAntiAffinity?.preferred ?? []).map(({ weight, term }) => this.#track(term, -weight)),
      ];
      this.#termsByRequest.set(request, tracked);
    }
    return tracked;
  }

  #track(term: PodTerm, effect: TermEffect): TrackedTerm {
    const key = `${effect} ${term.topologyKey} ${selectionKey([term])}`;
    let tracked = this.#trackedTerms.get(key);
    if (!tracked) {
      if (this.#trackedTerms.size >= TERMS_MAX) this.#evictUnusedTerms();
      tracked = {
        id: ++this.#lastId,
        term,
        effect,
        matches: jointPredicate([term], this.labelsOf),
        count: new PodCount(this.nodes),
      };
      this.#trackedTerms.set(key, tracked);
      this.#matchingTerms = new WeakMap();
    }
    return tracked;
  }

  /** Drops the terms that no placed pod declares, and the caches that may refer to them. */
  #evictUnusedTerms(): void {
    for (const [key, { count }] of this.#trackedTerms) if (count.total === 0) this.#trackedTerms.delete(key);
    this.#termsByRequest = new WeakMap();
    this.#matchingTerms = new WeakMap();
  }
}

const NO_TERMS: readonly TrackedTerm[] = [];
const NO_SELECTORS: readonly Selected[] = [];

const isSame = (a: LocatedPod, b: LocatedPod): boolean =>
  a.node === b.node && a.identity === b.identity && a.request === b.request && a.isTerminating === b.isTerminating;
