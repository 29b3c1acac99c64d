/** Decides which of the control plane's pod messages an agent applies, and in what order. Pure bookkeeping. */
import type { DesiredPods } from '../../schemas/messages/node-link.js';
import { mergePodStatus } from '../../schemas/messages/pod-status-merge.js';
import type { Pod, PodStatus } from '../../schemas/meta/object.js';
import { parseTime } from '../../schemas/meta/time.js';
import { decodeResourceVersion } from '../../schemas/meta/resource-version.js';
import { FeedCopy } from '../feeds/feed-copy.js';

export interface ChangedPods {
  readonly storeGeneration: number;
  readonly after: number;
  readonly revision: number;
  readonly pods: readonly Pod[];
  readonly removed: readonly { readonly namespace: string; readonly name: string; readonly uid: string }[];
  readonly token?: string;
}

/** `ignored`: the message is outdated. `gap`: an earlier message was lost, so all pods must be requested again. */
export type Verdict =
  | { readonly kind: 'ignored' }
  | { readonly kind: 'gap' }
  | { readonly kind: 'obey'; readonly pods: readonly Pod[]; readonly removed: readonly string[] };

const ignored: Verdict = { kind: 'ignored' };

export class DesiredState {
  #generation = 0;
  #owner: readonly [generation: number, epoch: number] = [0, 0];
  #token: string | undefined;
  #withheld: readonly string[] = [];
  /** Keyed by UID. The position is the revision of the pods resource. */
  readonly #copy = new FeedCopy<Pod, number>(0);

  get revision(): number {
    return this.#copy.position;
  }

  get storeGeneration(): number {
    return this.#generation;
  }

  get pods(): ReadonlyMap<string, Pod> {
    return this.#copy.items;
  }

  has(uid: string): boolean {
    return this.pods.has(uid) || this.#withheld.includes(uid);
  }

  /**
   * Applies a full list of pods. A pod that is missing from the list is removed only if the list is at least as new as
   * the known pod.
   */
  replace({ storeGeneration, revision, pods, token, withheld = [] }: DesiredPods): Verdict {
    if (this.#isStale(storeGeneration, revision) || !this.#acceptToken(token)) return ignored;
    this.#withheld = withheld;
    const wanted = new Set([...pods.map((pod) => pod.metadata.uid), ...withheld]);
    const removed = [...this.pods.values()]
      .filter((pod) => !wanted.has(pod.metadata.uid) && isOlder(pod, storeGeneration, revision))
      .map((pod) => pod.metadata.uid);
    this.#generation = storeGeneration;
    this.#copy.move(revision, pods.map(byUid), removed);
    return { kind: 'obey', pods, removed };
  }

  /**
   * Applies a full list after the store has lost its latest commits. Missing pods are kept, since they may merely have
   * been lost. Returns the new pods.
   */
  join({ storeGeneration, revision, pods, token }: DesiredPods): readonly Pod[] {
    if (this.#isStale(storeGeneration, revision) || !this.#acceptToken(token)) return [];
    const added = pods.filter((pod) => !this.pods.has(pod.metadata.uid));
    for (const pod of added) this.#copy.put(pod.metadata.uid, pod);
    return added;
  }

  change({ storeGeneration, after, revision, pods, removed, token }: ChangedPods): Verdict {
    if (this.#isStale(storeGeneration, revision) || !this.#acceptToken(token)) return ignored;
    const gone = removed.map(({ uid }) => uid);
    const follows = storeGeneration === this.#generation && this.#copy.follow(after, revision, pods.map(byUid), gone);
    if (follows) this.#withheld = this.#withheld.filter((uid) => !gone.includes(uid));
    return follows ? { kind: 'obey', pods, removed: gone } : { kind: 'gap' };
  }

  /**
   * Restores the state saved before a restart, which applies until the control plane sends a newer one. Terminating
   * pods get only the rest of their grace period.
   */
  restore({ storeGeneration, revision, pods, token }: DesiredPods, nowMs: number): void {
    this.#acceptToken(token);
    this.#generation = storeGeneration;
    const terminating = pods.map((pod) => byUid(withGraceLeft(pod, nowMs)));
    this.#copy.move(revision, terminating, []);
  }

  /**
   * Stores a status that has been or is about to be reported. After a restart the pod continues from that status and
   * does not run again if it has terminated. Returns false if the pod is no longer desired.
   */
  recordStatus(uid: string, status: PodStatus): boolean {
    const pod = this.pods.get(uid);
    if (!pod) return false;
    this.#copy.put(uid, { ...pod, status: mergePodStatus(pod, status) ?? pod.status });
    return true;
  }

  /** Removes all pods, and makes the next full list apply. */
  clear(): Verdict {
    const removed = [...this.pods.keys()];
    this.#withheld = [];
    this.#copy.move(0, [], removed);
    return { kind: 'obey', pods: [], removed };
  }

  forget(uid: string): void {
    this.#copy.drop(uid);
  }

  snapshot(): DesiredPods {
    const token = this.#token === undefined ? {} : { token: this.#token };
    return { storeGeneration: this.#generation, revision: this.revision, pods: [...this.pods.values()], ...token };
  }

  /** Returns false for the token of a node-link owner that has been superseded. */
  #acceptToken(token: string | undefined): boolean {
    if (token === undefined) return true;
    const [generation = 0, epoch = 0] = token.split('.').map(Number);
    const [highestGeneration, highestEpoch] = this.#owner;
    if (generation < highestGeneration || (generation === highestGeneration && epoch < highestEpoch)) return false;
    this.#owner = [generation, epoch];
    this.#token = token;
    return true;
  }

  #isStale(generation: number, revision: number): boolean {
    if (generation !== this.#generation) return generation < this.#generation;
    return revision < this.revision;
  }
}

/** A pod's deletionTimestamp is the time at which its grace period expires. */
function withGraceLeft(pod: Pod, nowMs: number): Pod {
  const { deletionTimestamp, deletionGracePeriodSeconds: whole } = pod.metadata;
  if (deletionTimestamp === undefined || whole === undefined) return pod;
  const left = Math.ceil((parseTime(deletionTimestamp) - nowMs) / 1_000);
  return { ...pod, metadata: { ...pod.metadata, deletionGracePeriodSeconds: Math.max(0, Math.min(left, whole)) } };
}

const byUid = (pod: Pod): [string, Pod] => [pod.metadata.uid, pod];

function isOlder(pod: Pod, generation: number, revision: number): boolean {
  const version = decodeResourceVersion(pod.metadata.resourceVersion);
  if (!version) return true;
  return (
    version.storeGeneration < generation || (version.storeGeneration === generation && version.revision <= revision)
  );
}
