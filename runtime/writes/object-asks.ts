/**
 * Sends asks to resource actors for one originator, and records the revisions that they commit. An ask is retried with
 * the same ID within its time budget.
 */
import type { ResourceProtocol, WriteResult, Written } from '../../schemas/messages/resource.js';
import type { ObjectKey } from '../../schemas/meta/object.js';
import { decodeResourceVersion, type ResourceVersion } from '../../schemas/meta/resource-version.js';
import { StoredObject } from '../../schemas/meta/stored-object.js';
import type { ObjectVersion } from '../host/resource-host.js';
import type { Random } from '../process/random.js';
import type { AskOptions, Asks, Originator } from './resource-client.js';

/** The latest version that a client has written, by resource type. */
export type RevisionsSeen = Map<string, ResourceVersion>;

export type WriteMethod = Exclude<keyof ResourceProtocol, 'read'>;

interface ObjectAsksDependencies {
  readonly directory: Asks;
  readonly random: Random;
  /** Whether asks may be retransmitted. False on a lossless bus, where they need no ID. */
  readonly mayRetransmit: boolean;
}

const UNWRITTEN: readonly WriteResult[] = ['dry-run', 'unchanged', 'unsettled'];

export class ObjectAsks {
  constructor(
    private readonly deps: ObjectAsksDependencies,
    private readonly from: Originator['class'],
    private readonly seen?: RevisionsSeen,
    /** The run of Helm that makes the writes, if any. */
    private readonly attempt?: string,
  ) {}

  async write<M extends WriteMethod>(
    type: string,
    name: ObjectKey,
    method: M,
    message: Parameters<ResourceProtocol[M]>[0],
    options: AskOptions,
  ): Promise<Written> {
    const { from, attempt } = this;
    const ask = {
      type,
      name,
      method,
      message: attempt ? { ...message, attempt } : message,
      from,
      ...this.#idOf(options),
    };
    const answer = (await this.deps.directory.ask(ask)) as Written;
    const written =
      answer.stored instanceof StoredObject ? answer : { ...answer, stored: StoredObject.revive(answer.stored) };
    if (this.seen && !UNWRITTEN.includes(written.result)) this.#recordRevision(this.seen, type, written);
    return written;
  }

  async read(type: string, name: ObjectKey, options: AskOptions = {}): Promise<StoredObject | undefined> {
    const ask = { type, name, method: 'read', message: {}, from: this.from, ...this.#idOf(options) };
    const stored = (await this.deps.directory.ask(ask)) as StoredObject | null | undefined;
    return stored ? StoredObject.revive(stored) : undefined;
  }

  async readSeen(type: string, name: ObjectKey): Promise<ObjectVersion | undefined> {
    const stored = await this.read(type, name);
    if (!stored) return undefined;
    const { object, bytes, resourceVersion } = stored;
    return { uid: object.metadata.uid, object, bytes, resourceVersion };
  }

  #recordRevision(seen: RevisionsSeen, type: string, written: Written): void {
    const version = decodeResourceVersion(written.stored.resourceVersion);
    const known = seen.get(type);
    if (version && (!known || isNewer(version, known))) seen.set(type, version);
  }

  #idOf({ askId, budgetMs }: AskOptions): { id?: string; budgetMs?: number } {
    return { id: askId ?? (this.deps.mayRetransmit ? this.deps.random.uuid() : undefined), budgetMs };
  }
}

const isNewer = (a: ResourceVersion, b: ResourceVersion): boolean =>
  a.storeGeneration !== b.storeGeneration ? a.storeGeneration > b.storeGeneration : a.revision > b.revision;
