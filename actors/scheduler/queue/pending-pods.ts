/**
 * The scheduling queue. Each pod is in one of four states:
 * - `ready`: can be auctioned now.
 * - `waiting`: unschedulable until an event occurs that may help.
 * - `backoff`: woken by such an event, but its backoff has not expired.
 * - `awarded`: has won a node, but is not yet observed as bound.
 *
 * Pods are ordered by priority and then by age, so smaller or newer pods do not overtake older ones. Gated pods are not
 * in the queue.
 */
import type { Clock } from '../../../runtime/process/clock.js';
import type { UnboundPod } from '../facts/scheduling-views.js';
import { type BackoffLimits, backoffMs } from './backoff.js';
import type { PodGroup } from '../facts/pod-group.js';

/**
 * Pods that are auctioned together, oldest first: either pods with the same request and priority, or the members of one
 * group, whose requests may differ.
 */
export interface PodBatch {
  readonly pods: readonly UnboundPod[];
  readonly group: PodGroup | undefined;
  /** The most pods of the group to place now, unless its minimum needs more. */
  readonly limit?: number | undefined;
}

type State = 'ready' | 'waiting' | 'backoff' | 'awarded';

export interface QueuedPod {
  readonly pod: UnboundPod;
  readonly queue: { readonly group: PodGroup | undefined };
  readonly state: State;
  readonly order: number;
}

/** `by` is 1 when the pod has entered its state, and -1 when it is about to leave it. */
type QueueWatcher = (entry: QueuedPod, by: 1 | -1) => void;

interface Entry extends QueuedPod {
  pod: UnboundPod;
  queue: Queue;
  state: State;
  /** Consecutive failed attempts. */
  attempts: number;
  triedMs: number;
}

/** All pending pods that can share a batch. */
interface Queue {
  readonly id: string;
  readonly group: PodGroup | undefined;
  readonly ready: Map<string, Entry>;
  readonly waiting: Map<string, Entry>;
  /** Only a group has this set. */
  readonly backoff: Set<Entry> | undefined;
  /** Bit mask of the events that wake the waiting pods. */
  wakeCauses: number;
  awarded: number;
  /** The number of pods in any state. */
  pods: number;
}

export class PendingPods {
  readonly #entries = new Map<string, Entry>();
  readonly #queues = new Map<string, Queue>();
  readonly #backingOff = new Set<Entry>();
  /** No backoff expires before this time. */
  #nextBackoffExpiryMs = Number.POSITIVE_INFINITY;
  /** By nominated node. */
  readonly #nominated = new Map<string, Set<Entry>>();
  /**
   * Wake-ups since the current batch was handed out, which its auction may not have seen: a bit mask of `cause` here,
   * and retries of single pods in `#retried`.
   */
  #missedCauses = 0;
  readonly #retried = new Set<string>();
  #ready = 0;
  #waiting = 0;
  #orders = 0;
  /** The highest priority among the pods that became ready since `batches` was called. */
  #newlyReady = Number.NEGATIVE_INFINITY;
  #watchers: readonly QueueWatcher[] = [];

  constructor(
    private readonly clock: Pick<Clock, 'monotonic'>,
    private readonly backOff?: BackoffLimits,
  ) {}

  get ready(): number {
    return this.#ready;
  }

  /** Includes pods in backoff. */
  get waiting(): number {
    return this.#waiting;
  }

  /** The groups that have pods in the queue. */
  get groups(): readonly PodGroup[] {
    return [...this.#queues.values()].flatMap(({ group }) => group ?? []);
  }

  /** Calls `watcher` for all pods now, and then for each change of state. Returns a function that unsubscribes. */
  watch(watcher: QueueWatcher): () => void {
    for (const entry of this.#entries.values()) watcher(entry, 1);
    this.#watchers = [...this.#watchers, watcher];
    return () => (this.#watchers = this.#watchers.filter((other) => other !== watcher));
  }

  isReady(uid: string): boolean {
    return this.#entries.get(uid)?.state === 'ready';
  }

  isAwarded(uid: string): boolean {
    return this.#entries.get(uid)?.state === 'awarded';
  }

  /** Adds a new pod, or requeues one whose scheduling requirements changed. An awarded pod stays awarded. */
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
    this.#makeReady(entry); // Also wakes the pod's group, which may now be complete.
  }

  /** Updates a pod without requeuing it, for changes such as labels or conditions. */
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

  /** Returns an awarded pod that was not bound to the ready state. */
  cancelAward(uid: string): void {
    const entry = this.#entries.get(uid);
    if (entry?.state === 'awarded') this.#move(entry, 'ready');
  }

  /** Returns the group's ready pods, by priority and then by age. */
  readyOf(group: PodGroup): readonly UnboundPod[] {
    const queue = this.#queues.get(queueIdOf(group));
    return queue ? readyIn(queue).map(({ pod }) => pod) : [];
  }

  /** Returns the group's pods that are not awarded, oldest first. */
  membersOf(group: PodGroup): readonly UnboundPod[] {
    const queue = this.#queues.get(queueIdOf(group));
    if (!queue) return [];
    const members = [...queue.ready.values(), ...queue.waiting.values(), ...queue.backoff!];
    return members.sort(byAge).map(({ pod }) => pod);
  }

  /** Returns the number of the group's pods that are awarded but not yet observed as bound. */
  awardedOf(group: PodGroup): number {
    return this.#queues.get(queueIdOf(group))?.awarded ?? 0;
  }

  /** Marks a ready pod as unschedulable until one of `wakeCauses` occurs and its backoff has expired. */
  wait(pod: UnboundPod, wakeCauses: number): void {
    const entry = this.#entries.get(pod.uid);
    if (entry?.state !== 'ready') return;
    this.#fail(entry);
    this.#await(entry, wakeCauses);
    // The other ready pods of its queue will fail too, so they do not count as pending work.
    const isIdle = this.#ready === entry.queue.ready.size;
    if ((this.#missedCauses & wakeCauses) !== 0 || this.#retried.has(pod.uid)) this.#activate(entry, isIdle);
  }

  /** Parks a pod that waits for its volumes or devices. No backoff applies unless a failure is recorded. */
  park(pod: UnboundPod, wakeCauses: number): void {
    const entry = this.#entries.get(pod.uid);
    if (entry?.state !== 'ready') return;
    entry.triedMs = Number.NEGATIVE_INFINITY;
    this.#await(entry, wakeCauses);
  }

  /** Records a failure to bind the pod's volumes, so that the pod backs off before its next attempt. */
  recordFailure(uid: string): void {
    const entry = this.#entries.get(uid);
    if (entry) this.#fail(entry);
  }

  /**
   * Wakes the pods that wait for any of `causes`, a bit mask of `cause`. Each is ready once its backoff has expired.
   */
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

  /** Wakes one pod regardless of what it waits for. It is ready once its backoff has expired. */
  retry(uid: string): void {
    const entry = this.#entries.get(uid);
    if (entry?.state === 'waiting') this.#activate(entry, true);
    else if (entry?.state === 'ready') this.#retried.add(uid);
  }

  /** Makes a waiting pod and its group ready, skipping their backoff. */
  activateNow(uid: string): void {
    const entry = this.#entries.get(uid);
    if (entry?.state === 'waiting' || entry?.state === 'backoff') this.#makeReady(entry);
  }

  /** Makes the pods nominated for a node ready, skipping their backoff. Call when capacity on the node is freed. */
  wakeNominated(node: string): void {
    for (const { pod } of this.#nominated.get(node) ?? []) this.activateNow(pod.uid);
  }

  /**
   * Makes pods whose backoff has expired ready. Returns the milliseconds until the next expiry, or undefined if no pod
   * is backing off.
   */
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

  /**
   * Yields the ready pods in batches of at most `podsMax`, most urgent first. Groups are never split. Stops early if a
   * pod of higher priority becomes ready meanwhile.
   */
  *batches(podsMax: number): IterableIterator<PodBatch> {
    this.#newlyReady = Number.NEGATIVE_INFINITY;
    const queues = [...this.#queues.values()].filter(({ ready }) => ready.size > 0);
    for (const { pods, group } of queues.map(urgencyOf).sort(byUrgency)) {
      const size = group ? pods.length : podsMax;
      for (let i = 0; i < pods.length; i += size) {
        this.beginBatch();
        yield { pods: pods.slice(i, i + size), group };
        if (this.#newlyReady > pods[0]!.priority) return;
      }
    }
  }

  /** Call before a batch is handed out. Its auction sees all events until now. */
  beginBatch(): void {
    this.#missedCauses = 0;
    this.#retried.clear();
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

  /** Moves a woken pod to `ready` or `backoff`. After a first failure, an idle scheduler skips the backoff. */
  #activate(entry: Entry, isIdle: boolean): void {
    const hasExpired = this.#backoffExpiryMs(entry) <= this.clock.monotonic();
    if (hasExpired || (isIdle && entry.attempts === 1)) this.#makeReady(entry);
    else this.#move(entry, 'backoff');
  }

  /** Makes the pod ready, together with the rest of its group. */
  #makeReady(entry: Entry): void {
    this.#move(entry, 'ready');
    const { queue } = entry;
    if (!queue.group) return;
    for (const member of Array.from(queue.waiting.values())) this.#move(member, 'ready');
    for (const member of Array.from(queue.backoff!)) this.#move(member, 'ready');
  }

  #backoffExpiryMs({ attempts, triedMs }: Entry): number {
    return attempts === 0 ? 0 : triedMs + backoffMs(attempts, this.backOff);
  }

  #queueOf(pod: UnboundPod): Queue {
    const { group, priority, neverPreempts, request } = pod;
    const id = group ? queueIdOf(group) : `${priority} ${neverPreempts} ${request.class}`;
    let queue = this.#queues.get(id);
    if (!queue) {
      const backoff = group && new Set<Entry>();
      queue = { id, group, ready: new Map(), waiting: new Map(), backoff, wakeCauses: 0, pods: 0, awarded: 0 };
      this.#queues.set(id, queue);
    }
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
      queue.backoff?.add(entry);
      this.#nextBackoffExpiryMs = Math.min(this.#nextBackoffExpiryMs, this.#backoffExpiryMs(entry));
    } else queue.awarded++;
    for (const watcher of this.#watchers) watcher(entry, 1);
  }

  #exit(entry: Entry): void {
    const { queue, state } = entry;
    const { uid } = entry.pod;
    for (const watcher of this.#watchers) watcher(entry, -1);
    if (state === 'ready') {
      this.#ready--;
      queue.ready.delete(uid);
    } else if (state === 'waiting') {
      this.#waiting--;
      queue.waiting.delete(uid);
    } else if (state === 'backoff') {
      this.#waiting--;
      this.#backingOff.delete(entry);
      queue.backoff?.delete(entry);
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

export const byAge = (a: QueuedPod, b: QueuedPod): number => a.pod.createdMs - b.pod.createdMs || a.order - b.order;

/** Sorts a queue's ready pods by age. A group sorts by priority first, so its most urgent pod determines its rank. */
const readyIn = ({ ready, group }: Queue): Entry[] =>
  [...ready.values()].sort(group ? (a, b) => b.pod.priority - a.pod.priority || byAge(a, b) : byAge);

function urgencyOf(queue: Queue): Urgency {
  const entries = readyIn(queue);
  return { pods: entries.map(({ pod }) => pod), group: queue.group, order: entries[0]!.order };
}

export const sizeOf = ({ request }: UnboundPod): number =>
  request.scoredCpuMillis / 1000 + request.scoredMemoryBytes / 4e9;

/** Sorts by priority, then by age. Creation timestamps have whole seconds; within one, the largest pod goes first. */
function byUrgency(a: Urgency, b: Urgency): number {
  const [first, other] = [a.pods[0]!, b.pods[0]!];
  return (
    other.priority - first.priority ||
    first.createdMs - other.createdMs ||
    sizeOf(other) - sizeOf(first) ||
    a.order - b.order
  );
}
