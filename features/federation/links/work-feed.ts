/** Sends a member its Works: a snapshot, then differences. A lost message is repaired after the next heartbeat. */
import type { ActorContext } from '../../../runtime/actor/actor.js';
import { askMember } from '../ask-member.js';
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import { workNamespaceOf } from '../../../schemas/federation/cluster-profile.js';
import { hasJobResult, type Work } from '../../../schemas/federation/work.js';
import { type HubMark, type WorkItem, workFeed, type WorkUpdate } from '../../../schemas/messages/member-link.js';
import { splitKey } from '../../../schemas/meta/object.js';
import { FeedState } from '../../../actors/node-links/feeds/feed-state.js';
import type { HubObjects } from './hub-objects.js';

/** A request's budget grows with its size, so that it can cross a link of 64 kbit/s. */
const SEND_MS = 5_000;
const CHARS_PER_MS = 8;
const REQUEST_CHARS_MAX = 256 * 1_024;
/** A member that is further behind gets a snapshot instead. */
const WAITING_MAX = 4_096;

export function itemTextOf(work: Work): string {
  const { uid, generation = 1 } = work.metadata;
  const { source, ...spec } = work.spec;
  const textAt = (field: string): string | undefined =>
    typeof source?.[field] === 'string' ? source[field] : undefined;
  return JSON.stringify({
    uid,
    generation,
    spec,
    jobUid: spec.runOnce ? textAt('uid') : undefined,
    namespaceUid: textAt(source?.['type'] === 'namespaces' ? 'uid' : 'namespaceUid'),
    hubUid: textAt('hubUid'),
    ...((hasJobResult(work) || source?.['hasFinished'] === true) && { hasFinished: true }),
  } satisfies WorkItem);
}

const textOf = (entry: CacheEntry | undefined) => entry && itemTextOf(entry.object as Work);

const charsOf = ({ feed }: WorkUpdate): number =>
  (feed.kind === 'snapshot' ? feed.items : feed.changed).reduce((sum, [, text]) => sum + text.length, 0);

export class WorkFeed {
  readonly #state: FeedState;
  readonly #waiting: WorkUpdate[] = [];
  /** Identifies the request that is in flight. */
  #sending: object | undefined;
  /** Differences are useless from a failed request until the next heartbeat. */
  #isListening = false;
  readonly stop: () => void;

  constructor(
    private readonly self: ActorContext,
    private readonly objects: HubObjects,
  ) {
    this.#state = new FeedState(workFeed.name, self.clock);
    const entries = objects.works?.list(workNamespaceOf(self.name)) ?? [];
    this.#state.update(new Map(entries.map((entry) => [entry.name, textOf(entry)])));
    this.#state.begin();
    this.#state.onDifference((difference) => this.#send([difference as WorkUpdate['feed']]));
    const unwatch = objects.onWorksChange(self.name, (changed) =>
      this.#state.update(new Map(Array.from(changed, ([key, entry]) => [splitKey(key).name, textOf(entry)]))),
    );
    this.stop = () => {
      unwatch();
      this.reset();
    };
  }

  get position(): string {
    return this.#state.position;
  }

  /** Undefined if the cluster is not a member. */
  get mark(): HubMark | undefined {
    const [{ works }, profile] = [this.objects, this.objects.profile(this.self.name)];
    return (
      works &&
      profile && { hub: profile.metadata.uid, storeGeneration: works.storeGeneration, revision: works.revision }
    );
  }

  handleHeartbeat(position: string): void {
    // Differences that were never sent are not in flight.
    const hasGap = this.#isListening ? this.#state.hasGapAt(position) : position !== this.position;
    this.#isListening = true;
    if (hasGap && !this.#sending) this.#send(this.#state.snapshot([position]) as WorkUpdate['feed'][]);
  }

  /** Abandons all messages, and sends none until the next heartbeat. */
  reset(): void {
    this.#isListening = false;
    this.#sending = undefined;
    this.#waiting.length = 0;
  }

  #send(messages: readonly WorkUpdate['feed'][]): void {
    const { mark } = this;
    if (!mark || !this.#isListening) return;
    if (this.#waiting.length >= WAITING_MAX) return this.reset();
    for (const feed of messages) this.#waiting.push({ mark, feed });
    if (!this.#sending) this.#sendNext();
  }

  #sendNext(): void {
    let [count, chars] = [0, 0];
    while (count < this.#waiting.length && chars < REQUEST_CHARS_MAX) chars += charsOf(this.#waiting[count++]!);
    const message = { updates: this.#waiting.splice(0, count) };
    this.#sending = count > 0 ? message : undefined;
    if (count === 0) return;
    askMember(this.self.bus, this.self.name, 'works', message, SEND_MS + Math.ceil(chars / CHARS_PER_MS)).then(
      () => this.#sending === message && this.#sendNext(),
      () => this.#sending === message && this.reset(),
    );
  }
}
