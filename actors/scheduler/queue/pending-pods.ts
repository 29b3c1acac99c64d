/**
 * The pods that wait for a node: ready to be auctioned, waiting for a change that may help, resting after failed attempts, or awarded. Ordered by priority, then by
 * age, so that neither smaller nor newer pods starve one. Gated pods are not kept here at all.
 */
import type { Clock } from '../../../runtime/process/clock.js';
import type { UnboundPod } from '../facts/scheduling-views.js';
import { type BackOff, backoffMs } from './back-off.js';
import type { PodGroup } from './pod-group.js';
import { cause } from './wake-causes.js';

/** Pods for one call: of one request and one priority, or of one group, whatever they ask. Oldest first. */
export interface PodBatch {
  readonly pods: readonly UnboundPod[];
  readonly group: PodGroup | undefined;
}

type State = 'ready' | 'waiting' | 'backoff' | 'awarded';

interface Entry {
  pod: UnboundPod;
  queue: Queue;
  state: State;
  /** Failed attempts in a row. */
  attempts: number;
  triedMs: number;
  readonly order: number;
}

/** Pods that are auctioned together. */
interface Queue {
  readonly id: string;
  readonly group: PodGroup | undefined;
  readonly ready: Map<string, Entry>;
  readonly waiting: Map<string, Entry>;
  /** The events that may help those that wait. */
  wakeCauses: number;
  awarded: number;
  /** In whatever state. */
  pods: number;
}

export class PendingPods {
  readonly #entries = new Map<string, Entry>();
  readonly #queues = new Map<string, Queue>();
  readonly #backingOff = new Set<Entry>();
  /** None of them has rested before. */
  #nextBackoffExpiryMs = Number.POSITIVE_INFINITY;
  /** By the node that is kept for them. */
  readonly #nominated = new Map<string, Set<Entry>>();
  /** What happened since the present batch was handed out, which its answer may not know: bits of `cause`, and pods to be tried again. */
  #missedCauses = 0;
  readonly #retried = new Set<string>();
  #ready = 0;
  #waiting = 0;
  #orders = 0;
  /** The highest priority that became ready since the present round began. */
  #newlyReady = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly clock: Pick<Clock, 'monotonic'>,
    private readonly backOff?: BackOff,
  ) {}

  get ready(): number {
    return this.#ready;
  }

  /** Also those that rest. */
  get waiting(): number {
    return this.#waiting;
  }

  isReady(uid: string): boolean {
    return this.#entries.get(uid)?.state === 'ready';
  }

  isAwarded(uid: string): boolean {
    return this.#entries.get(uid)?.state === 'awarded';
  }

  /** New, or changed so that the answer may differ. A pod that has been awarded stays so. */
  add(pod: UnboundPod): void {
    const old = this.#entries.get(pod.uid);
    if (old?.state === 'awarded') {
      old.pod = pod;
      return;
    }
    if (old) this.#detach(old);
    const entry: Entry = {
      pod,
      queue: this.#queueOf(pod),
      state: 'ready',
      attempts: 0,
      triedMs: 0,
      order: old?.order ?? ++this.#orders,
    };
    this.#entries.set(pod.uid, entry);
    this.#indexNomination(entry);
    this.#enter(entry, 'ready');
    this.#makeReady(entry); // One more may be what the group waited for.
  }

  /** The same pod with other labels or conditions: no reason to ask again. */
  refresh(pod: UnboundPod): void {
    const entry = this.#entries.get(pod.uid);
    if (!entry) return;
    this.#unindexNomination(entry);
    entry.pod = pod;
    this.#indexNomination(entry);
  }

  remove(uid: string): void {
    const entry = this.#entries.get(uid);
    if (!entry) return;
    this.#detach(entry);
    this.#entries.delete(uid);
  }

  award(pod: UnboundPod): void {
    const entry = this.#entries.get(pod.uid);
    if (entry) this.#move(entry, 'awarded');
  }

  /** An award that came to nothing. */
  cancelAward(uid: string): void {
    const entry = this.#entries.get(uid);
    if (entry?.state === 'awarded') this.#move(entry, 'ready');
  }

  /** Those of a group that are ready by now, the most urgent first. */
  readyOf(group: PodGroup): readonly UnboundPod[] {
    const queue = this.#queues.get(queueIdOf(group));
    return queue ? readyIn(queue).map(({ pod }) => pod) : [];
  }

  /** How many of a group have been awarded, and still wait to be seen bound. */
  awardedOf(group: PodGroup): number {
    return this.#queues.get(queueIdOf(group))?.awarded ?? 0;
  }

  /** Nobody took it: it waits for one of the events `wakes` (bits of `cause`), and has to rest as well. */
  wait(pod: UnboundPod, wakeCauses: number): void {
    const entry = this.#entries.get(pod.uid);
    if (entry?.state !== 'ready') return;
    this.#fail(entry);
    this.#await(entry, wakeCauses);
    // The others of its batch will fail, too.
    const isIdle = this.#ready === entry.queue.ready.size;
    if ((this.#missedCauses & wakeCauses) !== 0 || this.#retried.has(pod.uid)) this.#activate(entry, isIdle);
  }

  /** It has a place, and waits for what it needs there: it needs no rest, unless that fails. */
  waitForVolumes(pod: UnboundPod): void {
    const entry = this.#entries.get(pod.uid);
    if (entry?.state !== 'ready') return;
    entry.triedMs = Number.NEGATIVE_INFINITY;
    this.#await(entry, cause.time);
  }

  /** What it waited for at its place came to nothing: it rests before it is tried again. */
  recordFailure(uid: string): void {
    const entry = this.#entries.get(uid);
    if (entry) this.#fail(entry);
  }

  /** Something happened (bits of `cause`) that may change answers: pods that have rested are ready now, the others after their rest. */
  wake(causes: number): void {
    this.#missedCauses |= causes;
    if (this.#waiting === 0) return;
    const isIdle = this.#ready === 0;
    for (const queue of this.#queues.values()) {
      if (queue.waiting.size === 0 || (queue.wakeCauses & causes) === 0) continue;
      for (const entry of Array.from(queue.waiting.values())) {
        if (entry.state === 'waiting') this.#activate(entry, isIdle);
      }
    }
  }

  /** It waits for nothing: it is ready when it has rested. */
  retry(uid: string): void {
    const entry = this.#entries.get(uid);
    if (entry?.state === 'waiting') this.#activate(entry, true);
    else if (entry?.state === 'ready') this.#retried.add(uid);
  }

  /** Room came free on a node: the pods for which it is kept are ready. */
  wakeNominated(node: string): void {
    for (const entry of this.#nominated.get(node) ?? []) {
      if (entry.state === 'waiting' || entry.state === 'backoff') this.#makeReady(entry);
    }
  }

  /** Those that have rested are ready. Answers in how many milliseconds the next will have; undefined where none rests. */
  flushBackoff(): number | undefined {
    if (this.#backingOff.size === 0) return undefined;
    const nowMs = this.clock.monotonic();
    if (nowMs >= this.#nextBackoffExpiryMs) {
      this.#nextBackoffExpiryMs = Number.POSITIVE_INFINITY;
      for (const entry of Array.from(this.#backingOff)) {
        const expiryMs = this.#backoffExpiryMs(entry);
        if (expiryMs <= nowMs) this.#makeReady(entry);
        else this.#nextBackoffExpiryMs = Math.min(this.#nextBackoffExpiryMs, expiryMs);
      }
    }
    return this.#backingOff.size === 0 ? undefined : this.#nextBackoffExpiryMs - nowMs;
  }

  /** Most urgent first, at most `podsMax` to a batch, but groups whole. Ends early where something more urgent became ready meanwhile. */
  *batches(podsMax: number): IterableIterator<PodBatch> {
    this.#newlyReady = Number.NEGATIVE_INFINITY;
    const queues = [...this.#queues.values()].filter(({ ready }) => ready.size > 0);
    for (const { pods, group } of queues.map(urgencyOf).sort(byUrgency)) {
      const size = group ? pods.length : podsMax;
      for (let i = 0; i < pods.length; i += size) {
        this.#missedCauses = 0;
        this.#retried.clear();
        yield { pods: pods.slice(i, i + size), group };
        if (this.#newlyReady > pods[0]!.priority) return;
      }
    }
  }

  #fail(entry: Entry): void {
    entry.attempts++;
    entry.triedMs = this.clock.monotonic();
  }

  #await(entry: Entry, wakeCauses: number): void {
    const { queue } = entry;
    queue.wakeCauses = queue.waiting.size === 0 ? wakeCauses : queue.wakeCauses | wakeCauses;
    this.#move(entry, 'waiting');
  }

  /** The first failure delays nobody while there is nothing else to do. */
  #activate(entry: Entry, isIdle: boolean): void {
    const hasExpired = this.#backoffExpiryMs(entry) <= this.clock.monotonic();
    if (hasExpired || (isIdle && entry.attempts === 1)) this.#makeReady(entry);
    else this.#move(entry, 'backoff');
  }

  /** A group comes whole. */
  #makeReady(entry: Entry): void {
    this.#move(entry, 'ready');
    const { queue } = entry;
    if (!queue.group) return;
    for (const member of Array.from(queue.waiting.values())) this.#move(member, 'ready');
    for (const member of Array.from(this.#backingOff)) if (member.queue === queue) this.#move(member, 'ready');
  }

  #backoffExpiryMs({ attempts, triedMs }: Entry): number {
    return attempts === 0 ? 0 : triedMs + backoffMs(attempts, this.backOff);
  }

  #queueOf(pod: UnboundPod): Queue {
    const { group, priority, neverPreempts, request } = pod;
    const id = group ? queueIdOf(group) : `${priority} ${neverPreempts} ${request.class}`;
    let queue = this.#queues.get(id);
    if (!queue)
      this.#queues.set(
        id,
        (queue = { id, group, ready: new Map(), waiting: new Map(), wakeCauses: 0, pods: 0, awarded: 0 }),
      );
    queue.pods++;
    return queue;
  }

  #move(entry: Entry, state: State): void {
    this.#exit(entry);
    this.#enter(entry, state);
  }

  #enter(entry: Entry, state: State): void {
    const { pod, queue } = entry;
    entry.state = state;
    if (state === 'ready') {
      this.#ready++;
      queue.ready.set(pod.uid, entry);
      this.#newlyReady = Math.max(this.#newlyReady, pod.priority);
    } else if (state === 'waiting') {
      this.#waiting++;
      queue.waiting.set(pod.uid, entry);
    } else if (state === 'backoff') {
      this.#waiting++;
      this.#backingOff.add(entry);
      this.#nextBackoffExpiryMs = Math.min(this.#nextBackoffExpiryMs, this.#backoffExpiryMs(entry));
    } else queue.awarded++;
  }

  #exit(entry: Entry): void {
    const { queue, state } = entry;
    const { uid } = entry.pod;
    if (state === 'ready') {
      this.#ready--;
      queue.ready.delete(uid);
    } else if (state === 'waiting') {
      this.#waiting--;
      queue.waiting.delete(uid);
    } else if (state === 'backoff') {
      this.#waiting--;
      this.#backingOff.delete(entry);
    } else queue.awarded--;
  }

  #detach(entry: Entry): void {
    this.#exit(entry);
    this.#unindexNomination(entry);
    const { queue } = entry;
    if (--queue.pods === 0) this.#queues.delete(queue.id);
  }

  #indexNomination(entry: Entry): void {
    const node = entry.pod.nominatedNode;
    if (node === undefined) return;
    const entries = this.#nominated.get(node);
    if (entries) entries.add(entry);
    else this.#nominated.set(node, new Set([entry]));
  }

  #unindexNomination(entry: Entry): void {
    const node = entry.pod.nominatedNode;
    const entries = node === undefined ? undefined : this.#nominated.get(node);
    if (!entries?.delete(entry) || entries.size > 0) return;
    this.#nominated.delete(node!);
  }
}

const queueIdOf = ({ key }: PodGroup): string => `group ${key}`;

interface Urgency {
  readonly pods: readonly UnboundPod[];
  readonly group: PodGroup | undefined;
  readonly order: number;
}

const byAge = (a: Entry, b: Entry): number => a.pod.createdMs - b.pod.createdMs || a.order - b.order;

/** A group is as urgent as its most urgent pod. */
const readyIn = ({ ready, group }: Queue): Entry[] =>
  [...ready.values()].sort(group ? (a, b) => b.pod.priority - a.pod.priority || byAge(a, b) : byAge);

function urgencyOf(queue: Queue): Urgency {
  const entries = readyIn(queue);
  return { pods: entries.map(({ pod }) => pod), group: queue.group, order: entries[0]!.order };
}

const sizeOf = ({ request }: UnboundPod) => request.scoredCpuMillis / 1000 + request.scoredMemoryBytes / 4e9;

/** Times of creation are whole seconds: within one, the biggest first. */
function byUrgency(a: Urgency, b: Urgency): number {
  const [one, other] = [a.pods[0]!, b.pods[0]!];
  return (
    other.priority - one.priority || one.createdMs - other.createdMs || sizeOf(other) - sizeOf(one) || a.order - b.order
  );
}
