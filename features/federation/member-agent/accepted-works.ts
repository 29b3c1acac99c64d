/**
 * Decides which of the hub's Works the agent acts on. It accepts a change only after the hub has confirmed that its
 * history contains the last accepted one. A hub that was restored from an older backup therefore changes nothing, until
 * its Works equal the member's again or an operator overrules the member.
 */
import { SubscribedFeed } from '../../../node-agent/feeds/subscribed-feed.js';
import { deletesClaims } from '../../../schemas/federation/claim-retention.js';
import { type Manifest, REPLICAS_PATH } from '../../../schemas/federation/work.js';
import { valueAtPath } from '../../../schemas/kinds/custom-scale.js';
import {
  digestOfWork,
  type HubMark,
  type MemberHeartbeatReply,
  workFeed,
  type WorkItem,
  type WorkUpdate,
} from '../../../schemas/messages/member-link.js';
import { INITIAL_POSITION } from '../../../schemas/messages/node-link-feeds.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { SavedMark, SavedWork, WorkStore } from './work-store.js';

export interface AcceptedWork extends Pick<SavedWork, 'digest' | 'text'> {
  /** A restored hub has written this Work again, and all its Works say what the member already runs. */
  readonly isRewritten?: boolean;
}

export interface AcceptedWorksListener {
  /** The Work has changed, or the hub no longer has it. */
  onChange(name: string): void;
  /** The agent has begun to follow, or to reject, another store generation. */
  onChecked(): void;
  /** Only a heartbeat can bring the agent up to date. */
  onStale(): void;
}

const isSameHistory = (a: HubMark | undefined, b: HubMark | undefined): boolean =>
  a !== undefined && a.hub === b?.hub && a.storeGeneration === b.storeGeneration;

function deletesSurplusClaims({ spec }: WorkItem, before: WorkItem | undefined): boolean {
  const [[next], [earlier] = []] = [spec.workload.manifests, before?.spec.workload.manifests];
  const replicasOf = (set: Manifest): number => Number(valueAtPath(set, REPLICAS_PATH) ?? 1);
  return Boolean(next && earlier && deletesClaims(next, 'whenScaled') && replicasOf(next) < replicasOf(earlier));
}

export class AcceptedWorks {
  readonly #feed = new SubscribedFeed(workFeed);
  readonly #works: Map<string, AcceptedWork>;
  /** The names under which the feed may differ from the accepted Works. */
  readonly #differing: Set<string>;
  #mark: HubMark | undefined;
  #savedMark: HubMark | undefined;
  /** A mark at which the hub had the contents of the feed. */
  #feedMark: HubMark | undefined;
  #verdict: Pick<MemberHeartbeatReply, 'mark' | 'history'> | undefined;
  #checked: { readonly mark: HubMark; readonly isHeld: boolean } | undefined;
  #withheld: ReadonlyMap<string, string>;
  #isSaving = false;

  constructor(
    saved: { readonly mark: SavedMark | undefined; readonly works: readonly SavedWork[] },
    private readonly store: Pick<WorkStore, 'saveMark'>,
    private readonly listener: AcceptedWorksListener,
  ) {
    const { withheld = {}, ...mark } = saved.mark ?? {};
    this.#mark = this.#savedMark = saved.mark && (mark as HubMark);
    this.#withheld = new Map(Object.entries(withheld));
    this.#works = new Map(saved.works.map(({ name, digest, text }) => [name, { digest, text }]));
    this.#differing = new Set(this.#works.keys());
    this.#feed.onChange((names) => {
      for (const name of names) this.#differing.add(name);
    });
  }

  get position(): string {
    return this.#feed.position;
  }

  get mark(): HubMark | undefined {
    return this.#mark;
  }

  /** The store generation whose Works the agent has compared with its own. */
  get checkedGeneration(): number | undefined {
    return this.#checked?.mark.storeGeneration;
  }

  /** While the agent rejects a restored hub: the Works that differ. */
  get held(): ReadonlySet<string> | undefined {
    return this.#checked?.isHeld ? this.#differing : undefined;
  }

  get(name: string): AcceptedWork | undefined {
    return this.#works.get(name);
  }

  isWithheld(name: string, uid: string): boolean {
    return this.#withheld.get(name) === uid;
  }

  mustKeepClaims(name: string): boolean {
    return this.#withheld.has(name) && this.#withheld.get(name) === this.#works.get(name)?.digest;
  }

  receive(updates: readonly WorkUpdate[]): void {
    for (const { mark, feed } of updates) {
      if (!this.#feed.receive(feed)) this.listener.onStale();
      if (feed.position === this.position) this.#feedMark = mark;
    }
    if (!isSameHistory(this.#feedMark, this.#verdict?.mark)) this.listener.onStale();
    this.#accept();
  }

  /** `asked` is the mark that the heartbeat carried. The verdict says nothing about a later one. */
  handleReply(asked: HubMark | undefined, reply: MemberHeartbeatReply): void {
    if (asked === this.#mark) this.#verdict = reply;
    if (reply.position === this.position) this.#feedMark = reply.mark;
    this.#accept();
  }

  #accept(): void {
    const [verdict, mark] = [this.#verdict, this.#feedMark];
    if (this.#isSaving || this.position === INITIAL_POSITION || !verdict || !mark) return;
    if (!isSameHistory(mark, verdict.mark)) return;
    const changes = this.#findChanges();
    if (verdict.history === 'lost' && !this.#areEquivalent(changes)) return this.#setChecked(mark, true);
    if (verdict.history === 'lost')
      for (const [name, work] of changes) changes.set(name, { ...work!, isRewritten: true });
    const isContinued = verdict.history === 'known' && isSameHistory(mark, this.#mark);
    if (isContinued && mark.revision < this.#mark!.revision) return; // From a host whose cache is behind.
    if (isContinued && changes.size === 0 && this.#savedMark === this.#mark) return this.#setChecked(mark, false);
    this.#withheld = this.#findWithheld(changes, verdict.history === 'overruled');
    this.#mark = mark;
    this.#verdict = { mark, history: 'known' };
    void this.#commit(mark, changes);
  }

  /** The mark is saved first, so that it is never older than what the member runs. The next heartbeat retries. */
  async #commit(mark: HubMark, changes: ReadonlyMap<string, AcceptedWork | undefined>): Promise<void> {
    this.#isSaving = true;
    try {
      await this.store.saveMark({
        ...mark,
        ...(this.#withheld.size > 0 && { withheld: Object.fromEntries(this.#withheld) }),
      });
    } catch {
      return;
    } finally {
      this.#isSaving = false;
    }
    this.#savedMark = mark;
    for (const [name, work] of changes) {
      this.#set(name, work);
      this.#differing.add(name); // The feed may have moved meanwhile.
    }
    this.#setChecked(mark, false);
    this.#accept();
  }

  #findChanges(): Map<string, AcceptedWork | undefined> {
    const changes = new Map<string, AcceptedWork | undefined>();
    for (const name of this.#differing) {
      const [text, own] = [this.#feed.items.get(name), this.#works.get(name)];
      const work =
        text === undefined ? undefined : { text, digest: text === own?.text ? own.digest : digestOfWork(text) };
      if (work?.digest !== own?.digest) changes.set(name, work);
      else {
        this.#differing.delete(name);
        if (work && own?.text === undefined) this.#set(name, work);
      }
    }
    return changes;
  }

  /**
   * A singleton that left the member after the hub's backup may run in another one now, and is noted by its Work's UID.
   * A StatefulSet that has grown since must keep its claims, and is noted by the digest of the outdated version.
   */
  #findWithheld(changes: ReadonlyMap<string, AcceptedWork | undefined>, isOverruled: boolean): Map<string, string> {
    const withheld = new Map([...this.#withheld].filter(([name]) => this.#feed.items.has(name)));
    const itemOf = (work: AcceptedWork | undefined) => (work?.text ? (JSON.parse(work.text) as WorkItem) : undefined);
    for (const [name, work] of isOverruled ? changes : []) {
      const [item, own] = [itemOf(work), this.#works.get(name)];
      if (item?.spec.singleton && (!own || itemOf(own)?.spec.tombstone)) withheld.set(name, item.uid);
      else if (item && deletesSurplusClaims(item, itemOf(own))) withheld.set(name, work!.digest);
    }
    return withheld;
  }

  /** Whether the changes leave every spec as it is. Works that were written again have other generations. */
  #areEquivalent(changes: ReadonlyMap<string, AcceptedWork | undefined>): boolean {
    const specOf = (work: AcceptedWork | undefined) => work?.text && (JSON.parse(work.text) as WorkItem).spec;
    const isSame = ([name, work]: readonly [string, AcceptedWork | undefined]) =>
      work !== undefined && deepEqual(specOf(work), specOf(this.#works.get(name)));
    return [...changes].every(isSame);
  }

  #set(name: string, work: AcceptedWork | undefined): void {
    if (work) this.#works.set(name, work);
    else this.#works.delete(name);
    this.listener.onChange(name);
  }

  #setChecked(mark: HubMark, isHeld: boolean): void {
    if (isSameHistory(mark, this.#checked?.mark) && isHeld === this.#checked?.isHeld) return;
    this.#checked = { mark, isHeld };
    this.listener.onChecked();
  }
}
