/** Follows new lines on the nodes that run matching pods, and reconnects to a node without repeating lines. */
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import type { CacheEntry, ResourceCache } from '../../../runtime/views/resource-cache.js';
import { logTimeOf } from '../../../schemas/logs/log-run.js';
import type { FoundGap, FoundLine, LogQuery, NodeSearchItem } from '../../../schemas/logs/log-search.js';
import { compileLabelSelector } from '../../../schemas/meta/label-selector.js';
import { type Search } from './search-past.js';
import { stamp as stampNode } from '../../../gateway/node-queries/stamp-lines.js';
import { copyNameOf } from '../../../schemas/federation/site-copies.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';

/** Each followed node keeps a stream open. */
const NODES_MAX = 500;
const RECONNECT_MS = 2_000;
/** After a reconnect, a node repeats this much, because it sends its containers' lines one container after another. */
const OVERLAP_MS = 10_000;
const RUNS_REMEMBERED_MAX = 2_000;

export class LogFollower {
  readonly #wanted = new Set<string>();
  #since: ((node: string) => string) | undefined;
  #isOverLimit = false;

  constructor(
    private readonly search: Search & { readonly signal: AbortSignal },
    private readonly clock: Clock,
  ) {}

  /** Adds the nodes of matching pods, now and until the search ends. `only` restricts them. */
  watch(pods: ResourceCache, only: readonly string[] | undefined): void {
    const { query, signal } = this.search;
    const mayMatch = compilePodTest(query);
    const add = (entry: CacheEntry | undefined) => {
      const node = entry?.fields?.['spec.nodeName'];
      if (node && !this.#wanted.has(node) && (only?.includes(node) ?? true) && mayMatch(entry)) this.add(node);
    };
    for (const entry of pods.list(query.scope.namespace)) add(entry);
    const unsubscribe = pods.subscribe((changes) => {
      for (const { key } of changes) add(pods.get(key));
    });
    signal.addEventListener('abort', unsubscribe);
  }

  has(node: string): boolean {
    return this.#wanted.has(node);
  }

  add(node: string): void {
    if (this.#wanted.size < NODES_MAX) {
      this.#wanted.add(node);
      if (this.#since) void this.#follow(node, this.#since(node));
    } else if (!this.#isOverLimit) {
      this.#isOverLimit = true;
      const message = `only ${NODES_MAX} nodes can be followed, so this one and others are not: narrow the search`;
      void this.search.write([{ kind: 'NodeFailure', node, reason: 'Error', message }]);
    }
  }

  /** `since` returns the time at which the search of the past has stopped on a node. */
  start(since: (node: string) => string): void {
    this.#since = since;
    for (const node of this.#wanted) void this.#follow(node, since(node));
  }

  /** Never rejects. */
  async #follow(node: string, start: string): Promise<void> {
    const { querier, query, write, stamp = stampNode } = this.search;
    const signal = AbortSignal.any([this.search.signal]);
    const first = query.since !== undefined && query.since > start ? query.since : start;
    /** The time of the last line that was sent, by run. */
    const sent = new Map<string, string>();
    let [since, newest, isReported] = [first, first, false];
    while (!signal.aborted) {
      const repeated = new Map(sent);
      const isNew = (item: FoundLine | FoundGap) => {
        const [run, time] = [
          `${item.podUid}/${item.container}/${item.attempt}/${item.kind}`,
          item.kind === 'Line' ? item.time : item.until,
        ];
        if (time <= (repeated.get(run) ?? '')) return false;
        if (!sent.has(run) && sent.size >= RUNS_REMEMBERED_MAX) sent.delete(sent.keys().next().value!);
        sent.set(run, time);
        if (time > newest) newest = time;
        return true;
      };
      const receive = (_: string, items: readonly NodeSearchItem[]) => {
        isReported = false;
        return write(stamp(node, items).filter(isNew));
      };
      const request = (): LogQuery => ({ ...query, since, tail: undefined, follow: 'live' });
      const failure = await querier.query(node, { name: 'logs', request, receive, signal });
      if (!failure) return; // The node keeps no logs of this source.
      if (!signal.aborted && !isReported) await write([{ kind: 'NodeFailure', ...failure }]);
      isReported = true;
      const overlap = logTimeOf((Date.parse(newest) || 0) - OVERLAP_MS);
      since = overlap > first ? overlap : first;
      await sleep(this.clock, RECONNECT_MS, signal).catch(() => {});
    }
  }
}

const mayBelongTo = (owner: string, controller: string, site: string | undefined): boolean =>
  controller.startsWith(owner) || (site !== undefined && controller.startsWith(copyNameOf(owner, site)));

/** May accept too many pods: nodes apply the exact selector. */
function compilePodTest({ scope, pods, owner, labelSelector = '' }: LogQuery): (entry: CacheEntry) => boolean {
  const hasLabels = compileLabelSelector(labelSelector);
  const granted = scope.grants && new Set(scope.grants.map(({ namespace }) => namespace));
  return ({ namespace = '', name, labels, ties }) =>
    (scope.namespace ?? namespace) === namespace &&
    (granted?.has(namespace) ?? true) &&
    (pods?.includes(name) ?? true) &&
    (!owner ||
      ties.ownerReferences?.some((reference) => mayBelongTo(owner.name, reference.name, labels?.[SITE_LABEL])) ===
        true) &&
    hasLabels(labels);
}
