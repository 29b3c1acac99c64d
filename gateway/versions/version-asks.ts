/**
 * Writes through a version other than the storage version. The resource actor's rules run here, on the object in the
 * client's version. The result is converted and sent to the real actor, conditional on the resourceVersion that it was
 * based on. The client's write pipeline restarts a write that another one has overtaken.
 */
import type { AskParameters } from '../../runtime/actor/bus-directory.js';
import type { Asks } from '../../runtime/writes/resource-client.js';
import type { ResourceBehaviour, ResourceContext } from '../../runtime/host/resource-host.js';
import type { CacheEntry, ResourceCache } from '../../runtime/views/resource-cache.js';
import type { Create, Patch, Replace, Written } from '../../schemas/messages/resource.js';
import { encodeCanonical, readManagedFields, splice, findSpliceOffset } from '../../schemas/meta/canonical.js';
import type { KubeObject, ObjectKey } from '../../schemas/meta/object.js';
import { StoredObject } from '../../schemas/meta/stored-object.js';
import type { Version } from './version.js';

type Message = Create | Replace | Patch;

const admittedVerbs: readonly string[] = ['create', 'replace', 'patch'];

export class VersionAsks implements Asks {
  constructor(
    private readonly version: Version,
    /** The cache of this version. */
    private readonly cache: ResourceCache,
    private readonly rules: Pick<ResourceBehaviour, 'handle'>,
    private readonly actors: Asks,
  ) {}

  async ask(parameters: AskParameters): Promise<unknown> {
    if (admittedVerbs.includes(parameters.method)) return this.#write(parameters);
    const answer = (await this.actors.ask(parameters)) as Written | StoredObject | null | undefined;
    if (!answer) return answer;
    if (!('stored' in answer)) return this.convert(answer);
    return { ...answer, stored: await this.convert(answer.stored) };
  }

  /** Converts an actor's reply to this version. */
  async convert(stored: StoredObject): Promise<StoredObject> {
    const { object, resourceVersion } = StoredObject.revive(stored);
    const [shown] = await this.version.convert([object]);
    const canonical = encodeCanonical(shown!, readManagedFields(stored.bytes));
    return new StoredObject(splice(canonical, findSpliceOffset(canonical), resourceVersion), resourceVersion, shown);
  }

  async #write(parameters: AskParameters): Promise<Written> {
    const { method, name } = parameters;
    // The local rules must reach `put` even in a dry run, so that the real actor's rules run too. `put` restores the
    // flag.
    const message = { ...(parameters.message as Message), dryRun: false };
    if (method !== 'create') await this.cache.fresh();
    const current = method === 'create' ? undefined : this.cache.get(name);
    const context = new VersionContext(this.version, current, parameters, this, this.actors);
    const own = (await this.rules.handle(method, message, context)) as Written;
    const { answer } = context;
    return answer ? { ...answer, warnings: [...new Set([...own.warnings, ...answer.warnings])] } : own;
  }
}

/** The context of one attempt at a write. */
class VersionContext implements ResourceContext {
  /** The real actor's reply, converted to this version. */
  answer: Written | undefined;

  constructor(
    private readonly version: Version,
    readonly current: CacheEntry | undefined,
    private readonly parameters: AskParameters,
    private readonly asks: VersionAsks,
    private readonly actors: Asks,
  ) {}

  get definition() {
    return this.version.definition;
  }

  get versions() {
    return this.version.versions;
  }

  get key(): ObjectKey {
    return this.parameters.name;
  }

  async put(next: KubeObject, managers: string): Promise<CacheEntry> {
    const object = await this.version.stored(next);
    const { current, parameters } = this;
    const { dryRun, fieldValidation, target, namespaceUid, definitionUid } = parameters.message as Create & Replace;
    const common = { object, managers, dryRun, fieldValidation, isJudged: this.version.isJudged };
    const message: Create | Replace = current
      ? { ...common, target, preconditions: { uid: current.uid, resourceVersion: current.resourceVersion } }
      : { ...common, namespaceUid, definitionUid };
    const method = current ? 'replace' : 'create';
    const written = (await this.actors.ask({ ...parameters, method, message, id: undefined })) as Written;
    this.answer = { ...written, stored: await this.asks.convert(written.stored) };
    return this.answer.stored as unknown as CacheEntry; // The rules use only the fields that both types have.
  }

  /** Sends an ordinary update. The real actor removes the object when it finds that nothing holds it any more. */
  remove(last: KubeObject, managers: string): Promise<CacheEntry> {
    return this.put(last, managers);
  }

  /** There is nothing to check, because the cache was refreshed before the attempt. */
  async check(): Promise<void> {}

  /** Only the real actor can tell whether the stored bytes would change, so it gets unchanged objects too. */
  async isOutdated(): Promise<boolean> {
    return true;
  }
}
