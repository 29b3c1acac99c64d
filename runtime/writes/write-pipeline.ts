/**
 * The stages of a write that admission plugins handle: change → complete and validate by the kind's rules → check →
 * reserve → send → settle.
 *
 * The write is conditional on the resourceVersion that the plugins saw. If the object has changed, all stages run
 * again.
 */
import {
  type ErrorSubject,
  ConflictError,
  NotFoundError,
  StatusError,
  TooManyRequestsError,
} from '../../schemas/errors.js';
import { scaleOfKind } from '../../schemas/kinds/custom-scale.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { ask as limits } from '../../schemas/limits.js';
import type { Create, Delete, Evict, Allocation, Written } from '../../schemas/messages/resource.js';
import { readManagedFields } from '../../schemas/meta/canonical.js';
import { cloneJson } from '../../schemas/meta/clone.js';
import { type KubeObject, type ObjectKey, splitKey } from '../../schemas/meta/object.js';
import type { ObjectVersion, ResourceContext } from '../host/resource-host.js';
import type { Clock } from '../process/clock.js';
import type { KeyedMutex } from '../process/keyed-mutex.js';
import { hasOnlyMutatingPlugins, runMutatingStage, runValidatingStage, type MatchingPlugins } from './admission.js';
import { type Holds, withHolds } from './holds.js';
import type { AdmissionRequest } from './admission-plugin.js';
import { type Change, type Outcome, previewChange, type Rules } from './preview-change.js';
import type { ResourceClient } from './resource-client.js';
import { managersAfterAdmission, withManagers } from './admitted-managers.js';

export type Removal =
  { readonly method: 'delete'; readonly message: Delete } | { readonly method: 'evict'; readonly message: Evict };

export interface PipelineDependencies {
  readonly rules: Rules;
  readonly versions: ResourceContext['versions'];
  readonly clock: Clock;
  readonly retries: KeyedMutex;
  /** A client with the control plane's identity, for the plugins' reservations. */
  readonly cluster: () => ResourceClient;
  /** Reads from a cache or, with `isFresh`, makes a fenced read. */
  current(type: string, key: ObjectKey, isFresh: boolean): Promise<ObjectVersion | undefined>;
  send(type: string, key: ObjectKey, write: Change | Removal): Promise<Written>;
}

/** The fields that all AdmissionRequests of one write share. */
export type WriteAttributes = Pick<
  AdmissionRequest,
  | 'id'
  | 'definition'
  | 'key'
  | 'isUnnamed'
  | 'operation'
  | 'subresource'
  | 'originator'
  | 'dryRun'
  | 'options'
  | 'warnings'
>;

/** All methods throw StatusError. */
export class WritePipeline {
  constructor(private readonly deps: PipelineDependencies) {}

  /** The object must be named and must have passed the mutating stage. */
  create(write: WriteAttributes, matchingPlugins: MatchingPlugins, message: Create): Promise<Written> {
    return this.#finish(write, matchingPlugins, { method: 'create', message }, undefined);
  }

  update(
    write: WriteAttributes,
    matchingPlugins: MatchingPlugins,
    change: Exclude<Change, { method: 'create' }>,
  ): Promise<Written> {
    return this.#seen(write, change, async (current) => {
      const next =
        matchingPlugins.change.length > 0 ? await this.#mutate(write, matchingPlugins, change, current) : change;
      return this.#finish(write, matchingPlugins, next, current);
    });
  }

  remove(write: WriteAttributes, matchingPlugins: MatchingPlugins, removal: Removal): Promise<Written> {
    return this.#seen(write, removal, (current) =>
      withHolds(async (holds) => {
        const request = { ...write, oldObject: objectForPlugins(write, matchingPlugins, current, current) };
        // There is nothing to mutate but, as in Kubernetes, mutating plugins may deny a deletion.
        await runMutatingStage(matchingPlugins, request);
        await this.#complete(holds, matchingPlugins, request);
        await runValidatingStage(matchingPlugins, request);
        await this.#reserve(holds, matchingPlugins, request);
        return holds.send(() => this.#send(write, removal, current));
      }),
    );
  }

  /** Retries after a 4xx error if the object has changed, because the error may not apply to the new version. */
  async #seen(
    write: WriteAttributes,
    { message }: Exclude<Change, { method: 'create' }> | Removal,
    attempt: (current: ObjectVersion) => Promise<Written>,
  ): Promise<Written> {
    const { definition, key } = write;
    let current = await this.deps.current(definition.type, key, false);
    const run = (): Promise<Written> =>
      current ? attempt(current) : Promise.reject(new NotFoundError(aboutKey(definition, key)));
    let result = run();
    let untilMs: number | undefined;
    // `retry` resets this later. As a loop variable, it would be a separate binding in each iteration.
    let isFinal = false;
    for (let tries = 1; ; tries++) {
      try {
        return await result;
      } catch (error) {
        if (isFinal || !(error instanceof StatusError) || error.code >= 500) throw error;
        const isOvertaken = error.reason === 'Conflict' && !message.preconditions.resourceVersion;
        if (tries >= (isOvertaken ? limits.overtakenTriesMax : limits.conflictTriesMax)) throw error;
        isFinal = true;
        const retry = async (): Promise<Written> => {
          const newest = await this.deps.current(definition.type, key, true);
          if (newest?.resourceVersion === current?.resourceVersion) throw error;
          [current, isFinal] = [newest, false];
          return run();
        };
        const takesTurns = isOvertaken && write.originator.class === 'user';
        untilMs ??= this.deps.clock.monotonic() + limits.overtakenWaitMaxMs;
        result = takesTurns ? this.#inTurn(write, untilMs, retry) : retry();
      }
    }
  }

  /**
   * Serializes the retries of one object. Otherwise the attempts grow with the square of the number of writers. A turn
   * is bounded, because its webhook may be waiting for a write to the same object that is further back in the queue.
   */
  async #inTurn({ definition, key }: WriteAttributes, untilMs: number, retry: () => Promise<Written>) {
    const { clock, retries } = this.deps;
    const address = `${definition.type}/${key}`;
    const endTurn = await retries.acquire(address);
    const timer = clock.after(limits.overtakenTurnMaxMs, endTurn);
    try {
      if (clock.monotonic() <= untilMs) return await retry();
      throw new TooManyRequestsError(`too many requests are queued for ${address}, please try again later`);
    } finally {
      timer.cancel();
      endTurn();
    }
  }

  /** The mutating stage of an update. Returns `change` itself, or a replace if a plugin mutated its result. */
  async #mutate(
    write: WriteAttributes,
    matchingPlugins: MatchingPlugins,
    change: Change,
    current: ObjectVersion,
  ): Promise<Change> {
    const draft = await this.#preview(write, change, current, true);
    const object = objectForPlugins(write, matchingPlugins, draft, current);
    const admitted = await runMutatingStage(matchingPlugins, {
      ...write,
      object,
      oldObject: objectForPlugins(write, matchingPlugins, current, current),
    });
    if (!admitted || admitted === object || change.method === 'create') return change;
    const { dryRun, target, preconditions, fieldManager, isTakeover } = change.message;
    // Fields that plugins add have no manager, unless the plugins also edit managedFields.
    const before = draft.managers ?? readManagedFields(current.bytes);
    const managers = showsManagers(write, matchingPlugins) ? managersAfterAdmission(admitted, before) : before;
    const message = { object: admitted, target, preconditions, dryRun, fieldManager, isTakeover, managers };
    return { method: 'replace', message };
  }

  #finish(
    write: WriteAttributes,
    matchingPlugins: MatchingPlugins,
    change: Change,
    current: ObjectVersion | undefined,
  ): Promise<Written> {
    if (hasOnlyMutatingPlugins(matchingPlugins)) return this.#send(write, change, current);
    const { check, reserve } = matchingPlugins;
    const whole = withFullReply(change);
    return withHolds(async (holds) => {
      const oldObject = current && objectForPlugins(write, matchingPlugins, current, current);
      const outcomeOf = async (next: Change): Promise<AdmissionRequest> => {
        const outcome = await this.#preview(write, withCopiedObject(next), current);
        return { ...write, object: objectForPlugins(write, matchingPlugins, outcome, current), oldObject };
      };
      let request = await outcomeOf(whole);
      const settled = await this.#complete(holds, matchingPlugins, request);
      const next = settled ? withAllocation(whole, settled) : whole;
      if (check.length + reserve.length > 0) {
        if (settled) request = await outcomeOf(next);
        await runValidatingStage(matchingPlugins, request);
        await this.#reserve(holds, matchingPlugins, request);
      }
      return holds.send(() => this.#send(write, next, current));
    });
  }

  #preview(write: WriteAttributes, change: Change, current?: ObjectVersion, isDraft = false): Promise<Outcome> {
    const { rules, versions } = this.deps;
    return previewChange(rules, change, { definition: write.definition, key: write.key, current, versions }, isDraft);
  }

  async #complete(
    holds: Holds,
    { complete }: MatchingPlugins,
    request: AdmissionRequest,
  ): Promise<Allocation | undefined> {
    let settled: Allocation | undefined;
    for (const plugin of complete)
      settled = (await holds.acquire(plugin.complete!(request, this.deps.cluster()))) ?? settled;
    return settled;
  }

  async #reserve(holds: Holds, { reserve }: MatchingPlugins, request: AdmissionRequest): Promise<void> {
    for (const plugin of reserve) await holds.acquire(plugin.reserve!(request, this.deps.cluster()));
  }

  async #send(write: WriteAttributes, sent: Change | Removal, current: ObjectVersion | undefined): Promise<Written> {
    const { definition, key } = write;
    const written = await this.deps.send(definition.type, key, current ? withVersionPrecondition(sent, current) : sent);
    // The actor has a newer state, which needs a different allocation.
    if (written.result === 'unsettled') throw new ConflictError(aboutKey(definition, key));
    return written;
  }
}

/** Only webhooks and policies need managedFields, so other writes do not pay for parsing them. */
const showsManagers = ({ subresource }: WriteAttributes, { hasExternal }: MatchingPlugins): boolean =>
  hasExternal && subresource !== 'scale';

/**
 * Returns an object as plugins see it, which for `scale` is a Scale. If `managers` is absent, those of `stored` are
 * used.
 */
function objectForPlugins(
  write: WriteAttributes,
  matchingPlugins: MatchingPlugins,
  { object, managers }: Pick<Outcome, 'object'> & Partial<Outcome>,
  stored: ObjectVersion | undefined,
): KubeObject {
  if (write.subresource === 'scale') return scaleOfKind(object, write.definition, 0);
  if (!showsManagers(write, matchingPlugins)) return object;
  return withManagers(object, managers ?? (stored ? readManagedFields(stored.bytes) : ''));
}

/** Copies the object of a create, because the rules modify it in place. */
const withCopiedObject = (change: Change): Change =>
  change.method === 'create'
    ? { ...change, message: { ...change.message, object: cloneJson(change.message.object) } }
    : change;

/** Requests the full object in the reply, which is needed to settle holds. */
const withFullReply = <C extends Change>(change: C): C => ({
  ...change,
  message: { ...change.message, isBrief: false },
});

const withAllocation = <C extends Change>(change: C, settled: Allocation): C => ({
  ...change,
  message: { ...change.message, settled },
});

/**
 * Makes the write conditional on the seen version. A client's own version is kept, so that the actor rejects a stale
 * one.
 */
function withVersionPrecondition<W extends Change | Removal>(write: W, seen: ObjectVersion): W {
  if (write.method === 'create') return write;
  const { preconditions } = write.message;
  const resourceVersion = preconditions.resourceVersion || seen.resourceVersion;
  return { ...write, message: { ...write.message, preconditions: { ...preconditions, resourceVersion } } };
}

export function aboutKey({ group, plural }: KindDefinition, key: ObjectKey): ErrorSubject {
  return { group, resource: plural, name: splitKey(key).name };
}
