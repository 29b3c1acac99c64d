/**
 * The ResourceClient implementation. It runs each write through the matching admission plugins, sends it to the
 * object's actor, and records the committed revisions.
 */
import { createdFieldsText } from '../../schemas/apply/created-fields.js';
import { managedFieldsForCreate } from '../../schemas/apply/managers.js';
import { AlreadyExistsError } from '../../schemas/errors.js';
import { resourceQuota } from '../../schemas/kinds/core/resource-quota.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { ask as limits } from '../../schemas/limits.js';
import { cloneJson } from '../../schemas/meta/clone.js';
import { HELM_ATTEMPT } from '../../schemas/helm/helm-attempt.js';
import type { QuotaAccounting } from '../../schemas/messages/quota-accounting.js';
import type { Bind, Create, Delete, Evict, Patch, Replace, Written } from '../../schemas/messages/resource.js';
import { type KubeObject, keyOfObject, type ObjectKey, splitKey } from '../../schemas/meta/object.js';
import type { StoredObject } from '../../schemas/meta/stored-object.js';
import { formatTime } from '../../schemas/meta/time.js';
import { UnservedTypeError } from '../kinds/unserved-type-error.js';
import type { ResourceCache } from '../views/resource-cache.js';
import {
  Admission,
  hasOnlyMutatingPlugins,
  isIgnoredByAll,
  NO_PLUGINS,
  runMutatingStage,
  runValidatingStage,
  dropSkippablePlugins,
  type MatchingPlugins,
} from './admission.js';
import { buildCreateFromApply, isObjectNotFound } from './apply-create.js';
import { bindingMetadata, bindingOf } from './binding.js';
import type { ClientDependencies } from './client-dependencies.js';
import { evictPod, evictionOf } from './eviction.js';
import { withName } from './generated-name.js';
import { andThen } from './object-lookup.js';
import { ObjectAsks, type RevisionsSeen } from './object-asks.js';
import { pendingUpdate } from './pending-update.js';
import type { WriteOptions } from './admission-plugin.js';
import {
  type AskOptions,
  type Asks,
  type Draft,
  type Originator,
  ResourceClient,
  type ServedVersion,
  type UnstoredWrite,
} from './resource-client.js';
import { changeWithRetry } from './change-with-retry.js';
import { managersAfterAdmission, withManagers } from './admitted-managers.js';
import { aboutKey, type Removal, type WriteAttributes, WritePipeline } from './write-pipeline.js';

/** The identity with which plugins make reservations for a write. */
const CLUSTER: Originator = { username: 'system:apiserver', groups: ['system:masters'], class: 'system' };

export class ActorResourceClient extends ResourceClient {
  readonly #asks: ObjectAsks;
  readonly #admission: Admission;

  constructor(
    private readonly deps: ClientDependencies,
    private readonly originator: Originator,
    private readonly seen?: RevisionsSeen,
  ) {
    super();
    this.#asks = new ObjectAsks(deps, originator.class, seen, originator.extra?.[HELM_ATTEMPT]?.[0]);
    this.#admission = deps.admission.forOriginator(originator);
  }

  as(originator: Originator, seen?: RevisionsSeen): ActorResourceClient {
    return new ActorResourceClient(this.deps, originator, seen);
  }

  withoutAdmission(): ActorResourceClient {
    return new ActorResourceClient({ ...this.deps, admission: new Admission([]) }, this.originator, this.seen);
  }

  by(decorate: (asks: Asks) => Asks, version?: ServedVersion): ActorResourceClient {
    const { directory } = this.deps;
    return new ActorResourceClient(
      { ...this.deps, directory: decorate(directory), version },
      this.originator,
      this.seen,
    );
  }

  async create(type: string, draft: Draft, options: AskOptions & Omit<Create, 'object'> = {}): Promise<Written> {
    const { guards, random } = this.deps;
    const definition = this.#kind(type);
    const matchingPlugins = this.#pluginsFor(definition, 'CREATE', '');
    // The actor modifies the object in place. A user's object is freshly decoded, but a controller's may share
    // templates with stored objects.
    const object = (this.originator.class === 'system' ? cloneJson(draft) : draft) as KubeObject;
    const isCompleted =
      matchingPlugins !== undefined && matchingPlugins.change.length + matchingPlugins.complete.length > 0;
    const ownFields = isCompleted ? ownFieldsOf(object, definition, options.ownFields) : options.ownFields;
    // A user may submit a copy with another object's UID. Internal components rely on the UID that they set.
    if (this.originator.class === 'user' || !object.metadata.uid) object.metadata.uid = random.uuid();
    const namespace = guards.namespaceUid(definition, object, this.#mayProvide(options));
    // All fields are listed, so that every Create has the same V8 shape. Creates are a busy cluster's most frequent
    // write.
    const message: Create = {
      object,
      namespaceUid: namespace instanceof Promise ? await namespace : namespace,
      definitionUid: guards.definitionUid(definition, object),
      dryRun: options.dryRun,
      fieldValidation: options.fieldValidation,
      fieldManager: options.fieldManager ?? this.originator.fieldManager,
      ownFields,
      isApplied: options.isApplied,
      isBrief: options.isBrief,
    };
    return matchingPlugins
      ? this.#createAdmitted(definition, matchingPlugins, message, options)
      : this.#createNamed(type, message, options);
  }

  #createNamed(type: string, message: Create, options: AskOptions): Promise<Written> {
    return withName(message.object, this.deps.random, (object) =>
      this.#asks.write(type, keyOfObject(object), 'create', withObject(message, object), options),
    );
  }

  #createAdmitted(
    definition: KindDefinition,
    matchingPlugins: MatchingPlugins,
    sent: Create,
    options: AskOptions,
  ): Written | Promise<Written> {
    const write = this.#attributesOf(definition, keyOfObject(sent.object), 'CREATE', '', sent);
    const managers =
      matchingPlugins.hasExternal && matchingPlugins.change.length > 0 ? this.#managersOf(definition, sent) : undefined;
    const shown = managers === undefined ? sent.object : withManagers(sent.object, managers);
    return andThen(runMutatingStage(matchingPlugins, { ...write, object: shown }), (object = shown) => {
      const message = managers === undefined ? sent : { ...sent, managers: managersAfterAdmission(object, managers) };
      const left = hasOnlyMutatingPlugins(matchingPlugins)
        ? matchingPlugins
        : dropSkippablePlugins(matchingPlugins, { ...write, object });
      if (hasOnlyMutatingPlugins(left)) return this.#createNamed(definition.type, withObject(message, object), options);
      const pipeline = this.#pipeline(options);
      return withName(object, this.deps.random, (named) =>
        pipeline.create({ ...write, key: keyOfObject(named) }, left, withObject(message, named)),
      );
    });
  }

  /** Computes the managedFields that the new object would get. */
  #managersOf(definition: KindDefinition, message: Create): string {
    const { object } = message;
    const time = formatTime(this.deps.clock.now());
    return managedFieldsForCreate(object, message, object.metadata['managedFields'], definition, time);
  }

  async replace(
    type: string,
    object: KubeObject,
    options: AskOptions & Partial<Omit<Replace, 'object'>> = {},
  ): Promise<Written> {
    const { uid, resourceVersion } = object.metadata;
    const { askId: _, budgetMs: __, createUid, creationError, ...given } = options;
    const { fieldManager } = this.originator;
    const message: Replace = { object, target: '', preconditions: { uid, resourceVersion }, fieldManager, ...given };
    const definition = this.#kind(type);
    const key = keyOfObject(object);
    if (!createUid) return this.#change(definition, key, { method: 'replace', message }, options);
    const isSeen = this.#pluginsFor(definition, 'UPDATE', '') ?? this.#pluginsFor(definition, 'CREATE', '');
    if (!isSeen && !creationError && !this.#versionOf(type)) {
      const { guards } = this.deps;
      const namespaceUid = await guards.namespaceUid(definition, object, this.#mayProvide(message));
      return this.#asks.write(type, key, 'replace', { ...message, createUid, namespaceUid }, options);
    }
    try {
      return await this.#change(definition, key, { method: 'replace', message }, options);
    } catch (error) {
      if (!isObjectNotFound(error, definition, key)) throw error;
      if (creationError) throw creationError;
      const { dryRun, fieldValidation } = message;
      const draft = { ...object, metadata: { ...object.metadata, uid: createUid } };
      return this.create(type, draft, { ...options, fieldManager: message.fieldManager, dryRun, fieldValidation });
    }
  }

  patch(
    type: string,
    key: ObjectKey,
    patch: Omit<Patch, 'preconditions'> & Partial<Pick<Patch, 'preconditions'>>,
    options: AskOptions = {},
  ): Promise<Written> {
    const message: Patch = { preconditions: {}, fieldManager: this.originator.fieldManager, ...patch };
    const definition = this.#kind(type);
    // A precondition refers to an existing object. Creating one instead would undo a deletion that has just happened.
    const mayCreate = !message.preconditions.uid && !message.preconditions.resourceVersion;
    return message.patchType === 'apply' && message.target === '' && mayCreate
      ? this.#apply(definition, key, message, options)
      : this.#change(definition, key, { method: 'patch', message }, options);
  }

  #change(
    definition: KindDefinition,
    key: ObjectKey,
    change:
      | { readonly method: 'replace'; readonly message: Replace }
      | { readonly method: 'patch'; readonly message: Patch },
    options: AskOptions,
  ): Promise<Written> {
    const { target } = change.message;
    const matching = this.#pluginsFor(definition, 'UPDATE', target);
    const isIgnored = !matching || isIgnoredByAll(matching, pendingUpdate(definition, key, change.message));
    const version = this.#versionOf(definition.type);
    const admit = (plugins: MatchingPlugins, askOptions: AskOptions): Promise<Written> => {
      const write = this.#attributesOf(definition, key, 'UPDATE', target, change.message);
      return this.#pipeline(askOptions, version).update(write, plugins, change);
    };
    if (!isIgnored) return admit(matching, options);
    // A converted write is always conditional, so it needs the pipeline's retries.
    if (version) return admit(NO_PLUGINS, options);
    const sent = this.#asks.write(definition.type, key, change.method, change.message, options);
    if (!matching?.complete.length) return sent;
    // The defaults that a stored Service lacks may need an allocation, whatever the patch is about.
    const { budgetMs } = options;
    return sent.then((written) => (written.result === 'unsettled' ? admit(matching, { budgetMs }) : written));
  }

  /**
   * Patches the object, or creates it if it does not exist. A cache miss is confirmed with a refresh, because a partial
   * configuration may be invalid as a new object. If the object appears or disappears meanwhile, the other action is
   * tried.
   */
  async #apply(definition: KindDefinition, key: ObjectKey, message: Patch, options: AskOptions): Promise<Written> {
    let isPresent = await this.#exists(definition.type, key);
    for (let tries = 1; ; tries++) {
      try {
        if (isPresent) return await this.#change(definition, key, { method: 'patch', message }, options);
        if (options.creationError) throw options.creationError;
        const { object, ...write } = buildCreateFromApply(message, definition, this.originator.warnings);
        if (definition.namespaced) object.metadata.namespace = splitKey(key).namespace;
        return await this.create(definition.type, object, { budgetMs: options.budgetMs, ...write });
      } catch (error) {
        const isOther = isPresent ? isObjectNotFound(error, definition, key) : error instanceof AlreadyExistsError;
        if (!isOther || tries >= limits.conflictTriesMax) throw error;
        isPresent = !isPresent;
      }
    }
  }

  async #exists(type: string, key: ObjectKey): Promise<boolean> {
    const cache = this.#versionOf(type)?.cache ?? (await this.deps.caches.forGet(type));
    if (!cache) return (await this.read(type, key)) !== undefined;
    if (!cache.get(key)) await cache.fresh();
    return cache.get(key) !== undefined;
  }

  delete(
    type: string,
    key: ObjectKey,
    deleteOptions: Partial<Delete> = {},
    options: AskOptions = {},
  ): Promise<Written> {
    return this.#remove(type, key, { method: 'delete', message: { preconditions: {}, ...deleteOptions } }, options);
  }

  evict(key: ObjectKey, message: Evict, options: AskOptions = {}): Promise<Written> {
    return this.#remove('pods', key, { method: 'evict', message }, options);
  }

  #remove(type: string, key: ObjectKey, removal: Removal, options: AskOptions): Promise<Written> {
    const definition = this.#kind(type);
    const matchingPlugins = options.isExpiry ? undefined : this.#pluginsFor(definition, 'DELETE', '');
    if (!matchingPlugins) return this.#asks.write(type, key, removal.method, removal.message, options);
    const write = this.#attributesOf(definition, key, 'DELETE', '', removal.message);
    return this.#pipeline(options).remove({ ...write, isUnnamed: options.isUnnamed }, matchingPlugins, removal);
  }

  async evictWithinBudgets(key: ObjectKey, message: Evict, eviction = evictionOf(key, message)): Promise<Written> {
    const definition = this.#kind('pods');
    const write = this.#attributesOf(definition, key, 'CREATE', 'eviction', message);
    const matchingPlugins = this.#pluginsFor(definition, 'CREATE', 'eviction');
    const send = (next: Evict) => this.#asks.write('pods', key, 'evict', next, {});
    if (!matchingPlugins) return send(message);
    const object = await this.#admitUnstored(write, matchingPlugins, eviction);
    const readPod = () => this.#asks.readSeen('pods', key);
    return evictPod({ ...write, object }, matchingPlugins, message, { cluster: this.as(CLUSTER), readPod, send });
  }

  async bind(key: ObjectKey, message: Bind, options: AskOptions = {}): Promise<Written> {
    const definition = this.#kind('pods');
    const matchingPlugins = message.isAdmitted ? undefined : this.#pluginsFor(definition, 'CREATE', 'binding');
    const write = { ...message, isBrief: true };
    if (!matchingPlugins) return this.#asks.write('pods', key, 'bind', write, options);
    const facts = this.#attributesOf(definition, key, 'CREATE', 'binding');
    const binding = await this.#admitUnstored(facts, matchingPlugins, bindingOf(key, message));
    return this.#asks.write('pods', key, 'bind', { ...write, ...bindingMetadata(binding) }, options);
  }

  account(quota: ObjectKey, message: QuotaAccounting): Promise<Written> {
    return this.#asks.write(resourceQuota.type, quota, 'account', message, {});
  }

  async admit({
    definition,
    key,
    operation,
    subresource,
    object,
    dryRun,
    isFinal,
  }: UnstoredWrite): Promise<KubeObject> {
    const matchingPlugins = this.#pluginsFor(definition, operation, subresource);
    if (!matchingPlugins) return object;
    return this.#admitUnstored(
      this.#attributesOf(definition, key, operation, subresource, { dryRun }),
      isFinal ? { ...matchingPlugins, change: [] } : matchingPlugins,
      object,
    );
  }

  /** Runs the mutating and validating stages for an object that is not stored itself. */
  async #admitUnstored(
    write: WriteAttributes,
    matchingPlugins: MatchingPlugins,
    sent: KubeObject,
  ): Promise<KubeObject> {
    const object = (await runMutatingStage(matchingPlugins, { ...write, object: sent })) ?? sent;
    await runValidatingStage(matchingPlugins, { ...write, object });
    return object;
  }

  read(type: string, key: ObjectKey, options: AskOptions = {}): Promise<StoredObject | undefined> {
    return this.#asks.read(type, key, options);
  }

  updateStatus<T extends KubeObject>(
    type: string,
    key: ObjectKey,
    uid: string,
    change: (object: T) => T['status'] | undefined,
  ): Promise<Written | undefined> {
    const changed = (object: T) => {
      const status = change(object);
      return status === undefined ? undefined : { ...object, status };
    };
    return this.#updateWithRetry<T>(type, key, uid, changed, (object) => this.#replaceStatus(type, object));
  }

  /** Sends only the metadata and the status. */
  #replaceStatus(type: string, { kind, apiVersion, metadata, status }: KubeObject): Promise<Written> {
    const object = { kind, apiVersion, metadata, status };
    return this.replace(type, object, { target: 'status', isStatusAlone: true, isBrief: true });
  }

  update<T extends KubeObject>(
    type: string,
    key: ObjectKey,
    uid: string,
    change: (object: T) => T | undefined,
  ): Promise<Written | undefined> {
    return this.#updateWithRetry(type, key, uid, change, (object) => this.replace(type, object));
  }

  #updateWithRetry<T extends KubeObject>(
    type: string,
    key: ObjectKey,
    uid: string,
    change: (object: T) => T | undefined,
    send: (object: T) => Promise<Written>,
  ): Promise<Written | undefined> {
    const cached = this.#cacheOf(type)?.get(key)?.object;
    const read = async () => (await this.read(type, key))?.object;
    const subject = aboutKey(this.#kind(type), key);
    return changeWithRetry({ cached, read, subject, uid }, change, send);
  }

  /** Whether the namespace may be auto-provisioned. A late write by a controller must not recreate a deleted one. */
  #mayProvide({ dryRun }: Pick<Create, 'dryRun'>): boolean {
    return this.originator.class === 'user' && !dryRun;
  }

  #pluginsFor(
    definition: KindDefinition,
    operation: WriteAttributes['operation'],
    subresource: string,
  ): MatchingPlugins | undefined {
    return this.#admission.pluginsFor(definition, operation, subresource);
  }

  #attributesOf(
    definition: KindDefinition,
    key: ObjectKey,
    operation: WriteAttributes['operation'],
    subresource: string,
    options: WriteOptions & { readonly dryRun?: boolean | undefined } = {},
  ): WriteAttributes {
    const { originator } = this;
    const { dryRun = false } = options;
    const { warnings = [] } = originator;
    const id = this.deps.random.uuid();
    return { id, definition, key, operation, subresource, originator, dryRun, options, warnings };
  }

  /** Only the first ask gets the caller's ID. A retry is a different request and must not get the first one's reply. */
  #pipeline({ askId, budgetMs }: AskOptions, version?: ServedVersion): WritePipeline {
    let id = askId;
    return new WritePipeline({
      rules: this.deps.rules,
      versions: version?.versions,
      clock: this.deps.clock,
      retries: this.deps.retries,
      cluster: () => this.as(CLUSTER),
      current: async (type, key, isFresh) =>
        (isFresh ? undefined : this.#cacheOf(type)?.get(key)) ?? this.#asks.readSeen(type, key),
      send: (type, key, { method, message }) => {
        const options = { askId: id, budgetMs };
        id = undefined;
        return this.#asks.write(type, key, method, message, options);
      },
    });
  }

  #cacheOf(type: string): ResourceCache | undefined {
    return this.#versionOf(type)?.cache ?? this.deps.caches.loaded(type);
  }

  #versionOf(type: string): ServedVersion | undefined {
    const { version } = this.deps;
    return version?.definition.type === type ? version : undefined;
  }

  #kind(type: string): KindDefinition {
    const definition = this.#versionOf(type)?.definition ?? this.deps.kindByType(type);
    if (!definition) throw new UnservedTypeError(type);
    return definition;
  }
}

/** Usually returns the same message, because objects are mutated and named in place if possible. */
const withObject = (message: Create, object: KubeObject): Create =>
  object === message.object ? message : { ...message, object };

/**
 * Computes the creator's managed fields before admission adds any. First applies the defaults, which admission must see
 * and which belong to the creator unless `known` lists its fields.
 */
function ownFieldsOf(object: KubeObject, definition: KindDefinition, known: string | undefined): string {
  definition.applyDefaults(object);
  return known ?? createdFieldsText(object, definition);
}
