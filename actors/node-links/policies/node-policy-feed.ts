/** One node's NetworkPolicy feed: what has been sent to it, and the position that its agent should have. */
import type { Bus } from '../../../bus/bus.js';
import { nodeDownSubject } from '../../../bus/subjects.js';
import type { Clock } from '../../../runtime/process/clock.js';
import type { FeedDifference, FeedSnapshot } from '../../../schemas/messages/node-link-feeds.js';
import {
  memberItem,
  NO_POLICIES,
  type PolicyItem,
  policyFeed,
  ruleItems,
} from '../../../networking/policies/policy-feed.js';
import type { NodeRules } from '../../../networking/policies/node-rules.js';
import { type FeedPage, pagesOf } from '../feeds/feed-pages.js';
import { FeedPosition } from '../feeds/feed-position.js';
import type { SetMembers } from './set-members.js';

/** The pod sets that a node's rules refer to, by name. */
export type NodeSets = ReadonlyMap<string, SetMembers>;

const NO_ITEMS: ReadonlyMap<string, PolicyItem> = new Map();
const NO_SETS: NodeSets = new Map();

export class NodePolicyFeed {
  /** For a node in a site, the nodes to which its sets were limited when they were last sent. */
  peers: ReadonlySet<string> | undefined;
  readonly #position: FeedPosition<string>;
  #rules = NO_ITEMS;
  #sets = NO_SETS;
  #serial = 0;

  /**
   * `reader` is the agent's current position. `incarnation` must be unique among all feeds of this node, on any host.
   */
  constructor(
    private readonly node: string,
    private readonly bus: Bus,
    clock: Clock,
    private readonly incarnation: string,
    private reader: string,
  ) {
    this.#position = new FeedPosition(clock);
  }

  get sets(): NodeSets {
    return this.#sets;
  }

  get hasSentSnapshot(): boolean {
    return this.#position.current !== undefined;
  }

  hasGapAt(position: string): boolean {
    return this.#position.hasGapAt(position);
  }

  /** Handles the position that the agent reported in a heartbeat. */
  handleHeartbeat(position: string): void {
    if (this.hasSentSnapshot && !this.#position.hasGapAt(position)) return;
    this.reader = position;
    if (this.hasSentSnapshot && !this.bus.hasBacklog?.(nodeDownSubject(this.node))) this.#resend();
  }

  /** Sends what has changed. `rules` is undefined if they are unchanged; set members may still have changed. */
  publishChanges(rules: NodeRules | undefined, sets: NodeSets = this.#sets): void {
    const items = rules ? ruleItems(rules) : this.#rules;
    if (!this.hasSentSnapshot) {
      [this.#rules, this.#sets] = [items, sets];
      this.#position.begin(this.#nextPosition());
      if (this.#position.hasGapAt(this.reader)) this.#resend();
      return;
    }
    const changes = new Map([...ruleChanges(this.#rules, items), ...memberChanges(this.#sets, sets)]);
    [this.#rules, this.#sets] = [items, sets];
    if (changes.size > 0) for (const page of pagesOf(changes)) this.#send(page);
  }

  /** Announces the cluster's first policy. The node starts no new pods until their rules follow. */
  announce(): void {
    if ((this.#position.current ?? this.reader) === NO_POLICIES)
      this.publishChanges({ pods: new Map(), policies: new Map(), sets: new Map() });
  }

  /** Called when no policies remain. */
  clear(): void {
    if (this.#position.current === NO_POLICIES) return;
    const isNew = !this.hasSentSnapshot;
    [this.#rules, this.#sets] = [NO_ITEMS, NO_SETS];
    this.#position.begin(NO_POLICIES);
    if (!isNew || this.reader !== NO_POLICIES) this.#resend();
  }

  #send(page: FeedPage): void {
    const after = this.#position.current!;
    const position = this.#nextPosition();
    this.#position.move(position);
    const changed = page.filter(([, item]) => item !== undefined);
    const gone = page.filter(([, item]) => item === undefined).map(([key]) => key);
    this.#publish({ kind: 'difference', feed: policyFeed.name, after, position, changed, gone });
    this.reader = position;
  }

  #resend(): void {
    const members = [...this.#sets].flatMap(([set, { elements }]) =>
      [...elements].map((element) => [memberItem(set, element), true] as const),
    );
    const pages = pagesOf(new Map<string, PolicyItem>([...this.#rules, ...members]));
    const about = { kind: 'snapshot', feed: policyFeed.name, replaces: [this.reader] } as const;
    const position = this.#position.current!;
    for (const [page, items] of pages.entries())
      this.#publish({ ...about, position, page, pages: pages.length, items });
    this.reader = position;
  }

  #publish(feed: FeedSnapshot | FeedDifference): void {
    this.bus.publish(nodeDownSubject(this.node), { feed });
  }

  #nextPosition(): string {
    return `${this.incarnation}.${++this.#serial}`;
  }
}

type Change = readonly [key: string, item: PolicyItem | undefined];

function ruleChanges(before: ReadonlyMap<string, PolicyItem>, after: ReadonlyMap<string, PolicyItem>): Change[] {
  if (before === after) return [];
  const gone = [...before.keys()].filter((key) => !after.has(key)).map((key): Change => [key, undefined]);
  const changed = [...after].filter(([key, item]) => JSON.stringify(before.get(key)) !== JSON.stringify(item));
  return [...gone, ...changed];
}

function memberChanges(before: NodeSets, after: NodeSets): Change[] {
  const itemsOf = (set: string, elements: Iterable<string>, item: true | undefined) =>
    [...elements].map((element): Change => [memberItem(set, element), item]);
  const gone = [...before]
    .filter(([set]) => !after.has(set))
    .flatMap(([set, { elements }]) => itemsOf(set, elements, undefined));
  const rest = [...after].flatMap(([set, members]) => {
    const former = before.get(set);
    if (!former) return itemsOf(set, members.elements, true);
    const changes = former === members ? members.changes() : members.changesFrom(former);
    return [...itemsOf(set, changes.gone, undefined), ...itemsOf(set, changes.added, true)];
  });
  return [...gone, ...rest];
}
