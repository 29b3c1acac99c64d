/** Reconciles the member with its accepted Works, with or without the hub, and reports the result of each. */
import { finishOf } from '../../../actors/controllers/workloads/job/job-finish.js';
import type { Clock } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import type { Turn } from '../../../runtime/process/turn.js';
import { WorkQueue } from '../../../runtime/reconcile/work-queue.js';
import { backOffMs } from '../../../schemas/back-off.js';
import { StatusError } from '../../../schemas/errors.js';
import { withRetainedClaims } from '../../../schemas/federation/claim-retention.js';
import { AGENT_NAMESPACE } from '../../../schemas/federation/membership.js';
import { RESTRICTING_KINDS } from '../../../schemas/federation/restrictions.js';
import {
  HUB_JOB_ANNOTATION,
  type Manifest,
  type MemberObject,
  removalOf,
  WITHHELD,
} from '../../../schemas/federation/work.js';
import { parseExactly } from '../../../schemas/json/slow-json.js';
import type { WorkItem } from '../../../schemas/messages/member-link.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { Job, KubeObject } from '../../../schemas/meta/object.js';
import type { AcceptedWork } from './accepted-works.js';
import { findEscalation, isRoleBinding } from './find-escalation.js';
import { ManagedObject, type ObjectOutcome, ownerOf } from './managed-object.js';
import type { MemberApi } from './member-api.js';
import { NamespaceOrigins } from './namespace-origins.js';
import { NamespaceRestrictions } from './namespace-restrictions.js';
import { ObjectWatches } from './object-watches.js';
import type { StatusReporter } from './status-reporter.js';
import { awaitsSweep, isSweep, sweepNamespace } from './sweep-namespace.js';
import { messageOf, statusOf, summarize } from './work-status.js';
import type { SavedWork, WorkStore } from './work-store.js';

const CONCURRENCY = 8;
const RETRY_FIRST_MS = 200;
const RETRY_MAX_MS = 30_000;
/** How often an object is read if its kind cannot be watched. */
const POLL_MS = 10_000;
/** Other objects wait for these, so applying one retries the Works that have failed. */
const PREREQUISITES: ReadonlySet<string> = new Set([
  'Namespace',
  'CustomResourceDefinition',
  'Role',
  'ClusterRole',
  ...RESTRICTING_KINDS.keys(),
]);

export interface WorkApplierDependencies {
  readonly api: MemberApi;
  readonly store: WorkStore;
  readonly reporter: Pick<StatusReporter, 'set' | 'forget'>;
  readonly accepted: (name: string) => AcceptedWork | undefined;
  readonly isWithheld: (name: string, uid: string) => boolean;
  readonly mustKeepClaims: (name: string) => boolean;
  readonly hubId?: string | undefined;
  /** Every saved Work has been reconciled once. */
  readonly onStarted: () => void;
  /** Receives the last manifests of a Work that is gone. */
  readonly onForgotten: (manifests: readonly Manifest[]) => void;
  readonly clock: Clock;
  readonly turn: Turn;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

interface WorkState {
  saved: SavedWork | undefined;
  readonly objects: Map<string, ManagedObject>;
  failures: number;
  /** For `runOnce`: the member's Job has had a Work of this name without interruption. */
  continuesJob?: boolean;
  /** The Work was refused for its namespace's origin. Its tombstone may lack the optional `namespaceUid`. */
  isForeign?: boolean;
  /** The digest of the version whose status has been reported. */
  reported?: string;
  /** For `runOnce`: the last state that the watch has seen, because a Job may be deleted as soon as it finishes. */
  lastSeen?: MemberObject;
}

const idOf = ({ apiVersion, kind, metadata }: Manifest) =>
  [apiVersion, kind, metadata.namespace, metadata.name].join(' ');

/** Otherwise a Work could reach the agent's key, or its permission to impersonate any user. */
const isAgentsOwn = ({ kind, metadata }: Manifest) =>
  (kind === 'Namespace' ? metadata.name : metadata.namespace) === AGENT_NAMESPACE;

const withJobUid = ({ metadata, ...rest }: Manifest, uid: string): Manifest => ({
  ...rest,
  metadata: { ...metadata, annotations: { ...metadata.annotations, [HUB_JOB_ANNOTATION]: uid } },
});

/** The hub's namespaces take turns, so that a member's slow webhook for one of them holds up no other. */
function namespaceUidOf(work: AcceptedWork | undefined): string {
  return work?.text === undefined ? '' : ((JSON.parse(work.text) as WorkItem).namespaceUid ?? '');
}

export class WorkApplier {
  readonly #states = new Map<string, WorkState>();
  readonly #unvisited: Set<string>;
  readonly #queue: WorkQueue;
  readonly #watches: ObjectWatches;
  readonly #origins: NamespaceOrigins;
  readonly #restrictions: NamespaceRestrictions;

  constructor(
    saved: readonly SavedWork[],
    private readonly deps: WorkApplierDependencies,
  ) {
    const run = (name: string): Promise<void> => this.#run(name);
    const groupOf = (name: string): string => namespaceUidOf(deps.accepted(name));
    this.#queue = new WorkQueue(deps.clock, deps.turn, CONCURRENCY, run, undefined, groupOf);
    this.#watches = new ObjectWatches(deps.api, deps.signal, (name, object) => this.#handleObject(name, object));
    this.#origins = new NamespaceOrigins(deps);
    this.#restrictions = new NamespaceRestrictions(deps.api);
    for (const { name, text } of saved) this.#restrictions.note(name, text);
    for (const work of saved) this.#states.set(work.name, { saved: work, objects: new Map(), failures: 0 });
    this.#unvisited = new Set(this.#states.keys());
    deps.signal.addEventListener('abort', () => this.#queue.stop());
    this.reconcileAll();
  }

  get isStarted(): boolean {
    return this.#unvisited.size === 0;
  }

  reconcile(name: string): void {
    this.#restrictions.note(name, this.deps.accepted(name)?.text);
    this.#queue.add(name);
  }

  reconcileAll(): void {
    for (const name of this.#states.keys()) this.#queue.add(name);
  }

  #handleObject(name: string, object: KubeObject | undefined): void {
    const state = this.#states.get(name);
    if (!state) return;
    const isFirst = object && idOf(object) === state.objects.keys().next().value;
    if (isFirst && state.saved?.text?.includes('"runOnce":true')) state.lastSeen = summarize(object);
    this.#queue.add(name);
  }

  async #run(name: string): Promise<void> {
    const state = this.#states.get(name) ?? { saved: undefined, objects: new Map(), failures: 0 };
    this.#states.set(name, state);
    const work = this.deps.accepted(name);
    try {
      await (work ? this.#reconcile(name, work, state) : this.#forget(name));
      state.failures = 0;
    } catch (error) {
      if (state.failures === 3)
        this.deps.logger.warn({ work: name, error: messageOf(error) }, 'failed to apply a Work');
      this.#queue.addAfter(name, backOffMs(state.failures++, RETRY_FIRST_MS, RETRY_MAX_MS));
    }
    if (this.#unvisited.delete(name) && this.isStarted) this.deps.onStarted();
  }

  /** A Work that is gone without a tombstone leaves its objects. */
  async #forget(name: string): Promise<void> {
    this.deps.reporter.forget(name);
    this.#watches.forget(name);
    await this.deps.store.remove(name);
    const text = this.#states.get(name)?.saved?.text;
    if (text) this.deps.onForgotten((JSON.parse(text) as WorkItem).spec.workload.manifests);
    this.#states.delete(name);
  }

  async #reconcile(name: string, { digest, text }: AcceptedWork, state: WorkState): Promise<void> {
    if (text === undefined) return;
    const item = parseExactly(text) as WorkItem;
    const { manifests } = item.spec.workload;
    const ran = state.saved?.ran?.uid === item.uid ? state.saved.ran : undefined;
    // A restored hub replaces the Work of a Job that is applied again, without a tombstone in between.
    state.continuesJob ||= state.saved?.ran !== undefined;
    if (!ran) state.lastSeen = undefined;
    const outcomes: ObjectOutcome[] = [];
    try {
      // Saved first, so that a restarted agent never reverts the member to an earlier version.
      await this.#save(state, { name, digest, text, ran });
      for (const manifest of manifests) outcomes.push(await this.#reconcileObject(name, manifest, item, state));
    } catch (error) {
      // The member could not be read, which says nothing new about a version that has been reported.
      const status = statusOf(
        item,
        Array.from(manifests, () => ({ error: error as Error })),
      );
      if (state.reported !== digest) this.deps.reporter.set({ name, digest, status });
      throw error;
    }
    const ids = new Set(manifests.map(idOf));
    for (const id of state.objects.keys()) if (!ids.has(id)) state.objects.delete(id);
    let status = statusOf(item, outcomes);
    if (item.spec.runOnce && !item.spec.tombstone && (ran || outcomes.every(({ object }) => object))) {
      const object = status.object ?? state.lastSeen ?? ran?.object;
      status = { ...status, ...(object && { object }) };
      await this.#save(state, { name, digest, text, ran: { uid: item.uid, object } });
    }
    const unschedulable = await this.#watches.countUnschedulable(name, outcomes[0]?.object);
    this.deps.reporter.set({ name, digest, status: { ...status, ...(unschedulable > 0 && { unschedulable }) } });
    const isNew = state.reported !== digest;
    state.reported = digest;
    for (const { againMs } of outcomes) if (againMs !== undefined) this.#queue.addAfter(name, againMs);
    const failed = outcomes.find(({ error }) => error);
    if (failed) throw failed.error;
    if (isNew && manifests.some(({ kind }) => PREREQUISITES.has(kind)))
      for (const [other, { failures }] of this.#states) if (failures > 0) this.#queue.add(other);
  }

  /** Rejects if the object cannot be read. */
  async #reconcileObject(name: string, manifest: Manifest, item: WorkItem, state: WorkState): Promise<ObjectOutcome> {
    const { spec, uid, hasFinished, jobUid } = item;
    if (spec.tombstone && (state.isForeign || (await this.#origins.isForeignTombstone(manifest, item)))) return {};
    const tombstone = spec.tombstone && removalOf(manifest) === 'Stop' ? 'Delete' : spec.tombstone;
    if (tombstone === 'Orphan' && isSweep(manifest) && !isAgentsOwn(manifest))
      return sweepNamespace(manifest, this.deps);
    if (tombstone === 'Orphan' && removalOf(manifest) !== 'Release') return {};
    if (isAgentsOwn(manifest))
      return { error: new StatusError(403, 'Forbidden', "the agent's own namespace is off limits") };
    const { api, clock, signal } = this.deps;
    const isLive = (other: string) => this.deps.accepted(other) !== undefined;
    const managed = state.objects.get(idOf(manifest)) ?? new ManagedObject(name, { api, clock, isLive });
    state.objects.set(idOf(manifest), managed);
    if (!(await this.#watches.watch(manifest))) this.#queue.addAfter(name, POLL_MS);
    const foreign = spec.tombstone ? undefined : await this.#origins.findConflict(manifest, item);
    state.isForeign = foreign !== undefined;
    if (foreign) return { error: foreign };
    const found = await api.get(manifest);
    const isBinding = isRoleBinding(manifest) && spec.tombstone !== 'Delete';
    const error = isBinding ? await findEscalation(manifest, found, this.deps) : undefined;
    signal.throwIfAborted();
    if (error)
      return spec.tombstone ? managed.release({ ...manifest, subjects: found?.['subjects'] }, found, spec) : { error };
    if (tombstone === 'Orphan') return managed.release(manifest, found, spec);
    if (tombstone === 'Delete') return managed.delete(manifest, found);
    if (awaitsSweep(manifest, this.deps))
      return { error: new StatusError(409, 'Conflict', 'an earlier namespace of this name is still being deleted') };
    if (this.deps.isWithheld(name, uid) && (!found || found.metadata.deletionTimestamp))
      return { error: new StatusError(403, WITHHELD, "it has left this member since the hub's backup") };
    if (spec.runOnce && (hasFinished || state.saved?.ran) && (!found || found.metadata.deletionTimestamp)) return {};
    const isOtherJob = jobUid && (found?.metadata.annotations?.[HUB_JOB_ANNOTATION] ?? jobUid) !== jobUid;
    if (isOtherJob && !hasFinished && !spec.adopt && !state.continuesJob) return this.#meetOtherJob(name, found!);
    const obstacle = found ? undefined : await this.#restrictions.findObstacle(manifest);
    signal.throwIfAborted();
    if (obstacle) return { error: obstacle };
    const marked = jobUid ? withJobUid(manifest, jobUid) : this.#origins.mark(manifest, item);
    const spared = this.deps.mustKeepClaims(name) ? withRetainedClaims(marked) : marked;
    return managed.apply(spared, found, spec, state.saved!.digest);
  }

  /** The member ran this Job for the hub before it joined again. Only Helm's hooks are known to be safe to repeat. */
  async #meetOtherJob(work: string, job: KubeObject): Promise<ObjectOutcome> {
    const { annotations, uid, deletionTimestamp } = job.metadata;
    if (!annotations?.['helm.sh/hook'] || ownerOf(job) !== work || !finishOf(job as Job)) {
      const message = 'the member has another Job of this name: delete it there, or adopt it';
      return { error: new StatusError(409, 'AlreadyExists', message) };
    }
    if (!deletionTimestamp) await this.deps.api.delete(job, uid);
    return { error: new StatusError(409, 'Conflict', 'the earlier run of this hook is being deleted') };
  }

  /** The state changes first, so that a Job is not created again while its record cannot be written. */
  async #save(state: WorkState, work: SavedWork): Promise<void> {
    const { saved } = state;
    if (saved?.digest === work.digest && deepEqual(saved.ran, work.ran)) return void (state.saved = work);
    state.saved = { ...work, digest: '' };
    await this.deps.store.save(work);
    state.saved = work;
  }
}
