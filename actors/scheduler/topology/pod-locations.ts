/**
 * Where the cluster's pods are, as far as constraints of pods on each other ask: bound ones, and the auctioneer's own awards that no view shows yet.
 * Counted as things change, for the selectors that pods in use have; a new selector is counted once over all.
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
  /** Not: an award that no view shows yet. */
  readonly isObserved: boolean;
}

/** Pods that a selector matches. */
interface Selected {
  readonly matches: PodPredicate;
  /** Spreading leaves pods out that are being deleted. */
  readonly skipsTerminating: boolean;
  readonly usesNamespaces: boolean;
  readonly count: PodCount;
}

/** `repels`: no matching pod may come near. `hard`: the term is one of required affinity. A number: how much more (or less) matching pods are wanted near. */
export type TermEffect = 'repels' | 'hard' | number;

/** Pods whose own term this is. */
export interface TrackedTerm {
  readonly id: number;
  readonly term: PodTerm;
  readonly effect: TermEffect;
  readonly matches: PodPredicate;
  readonly count: PodCount;
}

export class PodLocations {
  readonly nodes = new Map<string, NodeFacts>();
  readonly #pods = new Map<string, Entry>();
  readonly #selected = new Map<string, Selected>();
  readonly #trackedTerms = new Map<string, TrackedTerm>();
  #termsByRequest = new WeakMap<PodRequest, readonly TrackedTerm[]>();
  /** Until a selector, or a term, is new. */
  #matchingSelectors = new WeakMap<PodIdentity, readonly Selected[]>();
  #matchingTerms = new WeakMap<PodIdentity, readonly TrackedTerm[]>();
  readonly #domains = new Map<
    string,
    { readonly version: number; readonly number: number; readonly isWhole: boolean }
  >();
  #lastId = 0;
  /** Grows when a node joins, leaves or changes. */
  nodesVersion = 0;

  constructor(private readonly labelsOf: (namespace: string) => Labels | undefined = () => undefined) {}

  // What changes.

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

  /** A view shows the pod bound, or changed. */
  observe(pod: LocatedPod): void {
    this.#upsert({ pod, isObserved: true });
  }

  /** Counts at once. What a view shows stays. */
  award(pod: LocatedPod): void {
    if (!this.#pods.get(pod.uid)?.isObserved) this.#upsert({ pod, isObserved: false });
  }

  /** A view that showed the pod no longer does. */
  removeObserved(uid: string): void {
    if (this.#pods.get(uid)?.isObserved) this.#remove(uid);
  }

  /** The award came to nothing, or a view shows that the pod has gone. */
  release(uid: string): void {
    if (this.#pods.get(uid)?.isObserved === false) this.#remove(uid);
  }

  /** For a moment: `putBack` follows in the same turn. */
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
  }

  /** Labels of namespaces changed: what was counted by them is counted anew when it is asked for. */
  namespacesChanged(): void {
    for (const [key, { usesNamespaces }] of this.#selected) if (usesNamespaces) this.#selected.delete(key);
    this.#matchingSelectors = new WeakMap();
    this.#matchingTerms = new WeakMap();
  }

  // What is asked.

  /** The pods that all the selections match. */
  selected(selections: readonly Selection[], skipsTerminating: boolean): PodCount {
    const key = `${skipsTerminating ? 'live' : 'all'} ${selectionKey(selections)}`;
    const known = this.#selected.get(key);
    if (known) {
      // The last used stay.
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

  /** Whether all the selections match the pod. */
  matchesAll(selections: readonly Selection[], identity: PodIdentity): boolean {
    return jointPredicate(selections, this.labelsOf)(identity);
  }

  /** Every node lies in one of so many domains, which are all there are. */
  coversAllNodes(key: string, domains: number): boolean {
    const { number, isWhole } = this.#domainsOf(key);
    return isWhole && number <= domains;
  }

  /** How many values of the key nodes have. */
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

  /** Equal for identities that the same terms mean. */
  matchingTermsKey(identity: PodIdentity): string {
    const terms = this.termsThatMatch(identity);
    return terms.length === 0 ? '' : terms.map(({ id }) => id).join(' ');
  }

  /** The terms of pods that are there, or may be, which mean a pod of this identity. */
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

  /** The terms of such a pod, as others meet them. */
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

  /** Requests remember their terms, so those that come back must look again. */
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
