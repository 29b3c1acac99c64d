/**
 * The actor of one API object, for all kinds. Address: `<type>/<key>`. It decides with pure functions, commits and
 * replies, and sends no requests to other actors.
 */
import {
  AlreadyExistsError,
  type ErrorSubject,
  ConflictError,
  ForbiddenError,
  InternalError,
  NotFoundError,
  StatusError,
} from '../../schemas/errors.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { QuotaAccounting } from '../../schemas/messages/quota-accounting.js';
import type {
  Bind,
  Create,
  Delete,
  Evict,
  Guard,
  Patch,
  Replace,
  ResourceProtocol,
  Written,
} from '../../schemas/messages/resource.js';
import { applyAccounting } from '../../schemas/kinds/quota/charges.js';
import { definitionTerminating } from '../../schemas/custom/terminating.js';
import { StoredObject } from '../../schemas/meta/stored-object.js';
import type {
  RepeatedCommit,
  ResourceBehaviour,
  ResourceContext,
  ObjectVersion,
} from '../../runtime/host/resource-host.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';
import { appliedObject } from './server-side-apply.js';
import { newObject } from './creation.js';
import { deletionOf } from './deletion.js';
import { areSameManagers, managedFieldsForCreate, writerOf } from '../../schemas/apply/managers.js';
import { checkManagersSize } from './object-size.js';
import { bindPod, markPodEvicted } from './pod.js';
import { checkDeletePreconditions, checkPreconditions } from './preconditions.js';
import { replicasWarnings } from './replicas-warning.js';
import { isAttemptGuard } from '../../schemas/helm/helm-attempt.js';
import { isReservationGuard, RESERVATION_LOST, withReservations } from './allocation.js';
import { encodeCanonical, readManagedFields, splice, findSpliceOffset } from '../../schemas/meta/canonical.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { formatTime } from '../../schemas/meta/time.js';
import { encodeResourceVersion } from '../../schemas/meta/resource-version.js';
import { apiVersionOf } from '../../schemas/meta/group-version.js';
import { managersAfterUpdate } from './update-managers.js';
import { completesDeletion, applyReplace, patchedObject, type Change } from './update.js';

const closedDefinition = 'closed/definition/';
const NOTHING = new Uint8Array();

function errorSubjectOf({ definition, key }: ResourceContext): ErrorSubject {
  return { group: definition.group, resource: definition.plural, name: key.slice(key.indexOf('/') + 1) };
}

export class ResourceActor implements ResourceBehaviour {
  constructor(
    private readonly clock: Clock,
    private readonly random: Random,
  ) {}

  handle(method: string, message: unknown, context: ResourceContext): Promise<unknown> {
    switch (method as keyof ResourceProtocol) {
      case 'create':
        return this.#create(message as Create, context);
      case 'replace':
        return this.#replace(message as Replace, context);
      case 'patch':
        return this.#patch(message as Patch, context);
      case 'delete':
        return this.#delete(message as Delete, context);
      case 'bind':
        return this.#bind(message as Bind, context);
      case 'evict':
        return this.#evict(message as Evict, context);
      case 'account':
        return this.#account(message as QuotaAccounting, context);
      case 'read':
        return this.#read(context);
      default:
        return Promise.reject(new InternalError(`resource actors have no method ${method}`));
    }
  }

  guardError(guard: Guard, context: ResourceContext): StatusError {
    if (isAttemptGuard(guard)) return new ForbiddenError(errorSubjectOf(context), 'this Helm attempt was superseded');
    if (isReservationGuard(guard)) return new ConflictError(errorSubjectOf(context), RESERVATION_LOST);
    if (guard.name.startsWith(closedDefinition)) return definitionTerminating(errorSubjectOf(context));
    if (guard.name.startsWith('closed/')) {
      const namespace = context.key.slice(0, context.key.indexOf('/'));
      const reason = `unable to create new content in namespace ${namespace} because it is being terminated`;
      return new ForbiddenError(errorSubjectOf(context), reason, [
        {
          reason: 'NamespaceTerminating',
          message: `namespace ${namespace} is being terminated`,
          field: 'metadata.namespace',
        },
      ]);
    }
    return new StatusError(
      409,
      'Conflict',
      `the binding is stale: guard ${guard.name} is no longer ${guard.value ?? 'absent'}`,
    );
  }

  /**
   * Rebuilds the reply to a repeated request. Warnings are not stored: they concern the message, which the sender has.
   */
  replayReply(method: string, { kind, previousRevision, bytes, ...version }: RepeatedCommit): Written {
    const resourceVersion = encodeResourceVersion(version);
    const stored = new StoredObject(splice(bytes, findSpliceOffset(bytes), resourceVersion), resourceVersion);
    const isDeletion = method === 'delete' || method === 'evict';
    const result =
      kind === 'delete' ? 'deleted' : isDeletion ? 'terminating' : previousRevision === 0 ? 'created' : 'updated';
    return { result, stored, warnings: [] };
  }

  async #create(message: Create, context: ResourceContext): Promise<Written> {
    const { current, definition } = context;
    const sentManagers = message.object.metadata['managedFields'];
    checkManagersSize(sentManagers, '');
    // Validate before checking the name, as Kubernetes does: an invalid duplicate is Invalid, not AlreadyExists.
    const change: Change = message.isJudged
      ? { object: message.object, warnings: [] }
      : newObject(message.object, definition, this.#rules(context), message);
    const { object, requested = object, warnings, isUnallocated } = change;
    if (current) {
      await context.check();
      throw new AlreadyExistsError(errorSubjectOf(context));
    }
    if (isUnallocated) return unsettled(object, '');
    const managers =
      message.managers ?? managedFieldsForCreate(requested, message, sentManagers, definition, this.#time());
    if (message.dryRun) return this.#dryRun(context, object, managers, warnings);
    const guards = withReservations(message.settled, guardsOf(message));
    return written('created', await context.put(object, managers, guards), warnings, message);
  }

  async #replace(message: Replace, context: ResourceContext): Promise<Written> {
    if (!context.current && message.createUid) {
      const object = { ...message.object, metadata: { ...message.object.metadata, uid: message.createUid } };
      const { dryRun, namespaceUid, fieldManager, settled } = message;
      return this.#create({ object, dryRun, namespaceUid, fieldManager, settled }, context);
    }
    const existing = await this.#existing(context);
    await this.#require(message.preconditions, context);
    const definition = kindOf(message.target === 'scale' ? existing.object : message.object, context);
    const change = applyReplace(message, existing.object, definition, this.#rules(context));
    return this.#change(change, existing, message, context, definition);
  }

  async #patch(message: Patch, context: ResourceContext): Promise<Written> {
    const existing = await this.#existing(context);
    await this.#require(message.preconditions, context);
    const definition = kindOf(existing.object, context);
    const { patchType } = message;
    const managers = readManagedFields(existing.bytes);
    const [about, rules] = [errorSubjectOf(context), this.#rules(context)];
    const change =
      patchType === 'apply'
        ? await appliedObject(message, existing.object, managers, definition, about, rules, context.versions)
        : patchedObject({ ...message, patchType }, existing.object, managers, definition, about, rules);
    return this.#change(change, existing, message, context, definition);
  }

  async #delete(message: Delete, context: ResourceContext): Promise<Written> {
    const existing = await this.#existing(context);
    await this.#require(message.preconditions, context, checkDeletePreconditions);
    const deletion = deletionOf(existing.object, message, context.definition, this.clock.now());
    switch (deletion.kind) {
      case 'now':
        if (message.dryRun) {
          await context.check();
          return { result: 'dry-run', stored: storedOf(existing), warnings: [] };
        }
        return written('deleted', await context.remove(existing.object, readManagedFields(existing.bytes)), []);
      case 'pending':
        await context.check();
        return { result: 'terminating', stored: storedOf(existing), warnings: [] };
      case 'later':
        if (message.dryRun) return this.#dryRun(context, deletion.object, readManagedFields(existing.bytes), []);
        return written('terminating', await context.put(deletion.object, readManagedFields(existing.bytes)), []);
    }
  }

  async #bind(message: Bind, context: ResourceContext): Promise<Written> {
    const existing = await this.#existing(context);
    const next = bindPod(existing.object, message, errorSubjectOf(context), this.clock.now());
    if (next === existing.object) {
      await context.check();
      return written('unchanged', existing, [], message);
    }
    return written('updated', await context.put(next, readManagedFields(existing.bytes), message.guards), [], message);
  }

  async #evict(message: Evict, context: ResourceContext): Promise<Written> {
    const existing = await this.#existing(context);
    await this.#require(message.preconditions, context, checkDeletePreconditions);
    const evicted = markPodEvicted(existing.object, message, this.clock.now());
    const deletion = deletionOf(
      evicted,
      { preconditions: {}, gracePeriodSeconds: message.gracePeriodSeconds },
      context.definition,
      this.clock.now(),
    );
    if (message.dryRun) {
      await context.check();
      return { result: 'dry-run', stored: storedOf(existing), warnings: [] };
    }
    const managers = readManagedFields(existing.bytes);
    if (deletion.kind === 'now') return written('deleted', await context.remove(evicted, managers), []);
    const next = deletion.kind === 'later' ? deletion.object : evicted;
    return written('terminating', await context.put(next, managers), []);
  }

  async #account(message: QuotaAccounting, context: ResourceContext): Promise<Written> {
    const existing = await this.#existing(context);
    const next = applyAccounting(existing.object, message, this.clock.now());
    if (next === existing.object) {
      await context.check();
      return written('unchanged', existing, []);
    }
    return written('updated', await context.put(next, readManagedFields(existing.bytes)), []);
  }

  async #read(context: ResourceContext): Promise<StoredObject | undefined> {
    await context.check();
    return context.current && storedOf(context.current);
  }

  async #existing(context: ResourceContext): Promise<ObjectVersion> {
    if (context.current) return context.current;
    await context.check();
    throw new NotFoundError(errorSubjectOf(context));
  }

  async #require(
    preconditions: Replace['preconditions'],
    context: ResourceContext,
    check = checkPreconditions,
  ): Promise<void> {
    const conflict = check(preconditions, context.current!, errorSubjectOf(context));
    if (!conflict) return;
    await context.check();
    throw conflict;
  }

  async #change(
    change: Change,
    existing: ObjectVersion,
    message: Replace | Patch,
    context: ResourceContext,
    definition: KindDefinition,
  ): Promise<Written> {
    const { dryRun, fieldManager, target, settled } = message;
    const { object } = change;
    if (change.isUnallocated) return unsettled(object, existing.resourceVersion);
    const before = readManagedFields(existing.bytes);
    checkManagersSize(change.sentManagers, before);
    const warnings = [...change.warnings, ...replicasWarnings(object, existing.object, before, fieldManager)];
    const write = { writer: writerOf(definition, fieldManager, target), time: this.#time() };
    const computed = change.managers ?? managersAfterUpdate(change, before, write, definition, context.versions);
    let managers = typeof computed === 'string' ? computed : await computed;
    if (object === existing.object && areSameManagers(managers, before)) {
      const isOutdated = dryRun ? undefined : context.isOutdated?.();
      if (!isOutdated || !(await isOutdated)) {
        await context.check();
        return written('unchanged', existing, warnings, message);
      }
      managers = before;
    }
    if (dryRun) return this.#dryRun(context, object, managers, warnings, existing.resourceVersion);
    if (completesDeletion(object, definition))
      return written('deleted', await context.remove(object, managers), warnings);
    const guards = withReservations(settled, 'guards' in message ? message.guards : undefined);
    return written('updated', await context.put(object, managers, guards), warnings, message);
  }

  /** Even a reply that writes nothing is valid only if this host still owns the object. */
  async #dryRun(
    context: ResourceContext,
    object: KubeObject,
    managers: string,
    warnings: readonly string[],
    resourceVersion?: string,
  ): Promise<Written> {
    await context.check();
    return dryRun(object, managers, warnings, resourceVersion);
  }

  #time(): string {
    return formatTime(this.clock.now());
  }

  #rules({ isDraft = false }: ResourceContext) {
    return { nowMs: this.clock.now(), uuid: () => this.random.uuid(), isDraft };
  }
}

/**
 * Returns the kind in the object's own version. Controllers write a custom resource in the version that it is stored
 * in, and the storage version's schema would prune the fields that it names differently.
 */
function kindOf({ apiVersion }: KubeObject, { definition }: ResourceContext): KindDefinition {
  const { custom } = definition;
  return custom && apiVersion !== apiVersionOf(definition) ? custom.kindIn(apiVersion) : definition;
}

/** Returns the guards that must be open for a create: the namespace's, and the definition's for a custom type. */
function guardsOf({ namespaceUid, definitionUid }: Create): Guard[] | undefined {
  if (!namespaceUid && !definitionUid) return undefined;
  const guards = namespaceUid ? [{ name: `closed/${namespaceUid}`, value: null }] : [];
  if (definitionUid) guards.push({ name: closedDefinition + definitionUid, value: null });
  return guards;
}

function storedOf(entry: ObjectVersion): StoredObject {
  return new StoredObject(entry.bytes, entry.resourceVersion, () => entry.object); // Most callers need only the bytes.
}

function written(
  result: Written['result'],
  entry: ObjectVersion,
  warnings: readonly string[],
  { isBrief }: { readonly isBrief?: boolean } = {},
): Written {
  return { result, stored: isBrief ? new StoredObject(NOTHING, entry.resourceVersion) : storedOf(entry), warnings };
}

/** Needs no ownership check: the originator's follow-up names the state that it allocated for, and that is checked. */
function unsettled(object: KubeObject, resourceVersion: string): Written {
  return { ...dryRun(object, '', [], resourceVersion), result: 'unsettled' };
}

/** Returns what would have been stored. A create has no resourceVersion yet. */
function dryRun(object: KubeObject, managers: string, warnings: readonly string[], resourceVersion = ''): Written {
  const bytes = encodeCanonical(object, managers);
  if (!resourceVersion) return { result: 'dry-run', stored: new StoredObject(bytes, '', object), warnings };
  const shown = { ...object, metadata: { ...object.metadata, resourceVersion } };
  const spliced = splice(bytes, findSpliceOffset(bytes), resourceVersion);
  return { result: 'dry-run', stored: new StoredObject(spliced, resourceVersion, shown), warnings };
}
