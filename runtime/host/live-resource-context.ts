/**
 * The context in which a resource actor handles one message. It provides the object as last committed, and commits
 * under the shard's fencing token.
 */
import type { Ask } from '../../bus/bus.js';
import { NotServedHereError } from '../../bus/bus.js';
import { InternalError, RequestEntityTooLargeError, ServiceUnavailableError } from '../../schemas/errors.js';
import { attemptGuard } from '../../schemas/helm/helm-attempt.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { Guard, WriteTarget } from '../../schemas/messages/resource.js';
import { encodeCanonical } from '../../schemas/meta/canonical.js';
import type { KubeObject, ObjectKey } from '../../schemas/meta/object.js';
import { DISK_FULL, MEMORY_FULL } from '../snapshots/snapshot-store.js';
import { STORE_LIMITS } from '../snapshots/store-limits.js';
import type { CacheEntry } from '../views/resource-cache.js';
import { fieldsOf } from '../views/type-cache.js';
import type { ResourceContext, ResourceHostDependencies, ServedShard } from './resource-host.js';

/** This host does not own the address. The caller must find the owner and retry with the same id. */
export class MovedError extends NotServedHereError {
  constructor(address: string) {
    super(`${address} is not served by this host`);
  }
}

/** The store has a different revision than the one in memory, although this host still owns the shard. */
export class StaleStateError extends Error {
  override readonly name = 'StaleStateError';
}

/** Slightly below the store's limit, which leaves room to mark a stored object for deletion. */
const OBJECT_BYTES_MAX = STORE_LIMITS.entryBytesMax - 4_096;

type Write = { kind: 'put' | 'delete'; bytes: Uint8Array } | { kind: 'check' };

export class LiveResourceContext implements ResourceContext {
  readonly definition: KindDefinition;
  readonly key: ObjectKey;
  readonly current: CacheEntry | undefined;

  constructor(
    private readonly dependencies: Pick<ResourceHostDependencies, 'commits' | 'behaviour' | 'shards' | 'store'>,
    private readonly shard: ServedShard,
    private readonly ask: Ask,
  ) {
    const { states } = shard;
    this.definition = states.definition;
    this.key = ask.address.slice(states.type.length + 1);
    this.current = states.get(this.key);
  }

  put(next: KubeObject, managedFields: string, guards?: readonly Guard[]): Promise<CacheEntry> {
    const bytes = encodeCanonical(next, managedFields);
    if (bytes.byteLength > OBJECT_BYTES_MAX) throw tooLarge(bytes.byteLength);
    const write: Write = { kind: 'put', bytes };
    return this.#commit(write, next, guards) as Promise<CacheEntry>;
  }

  remove(last: KubeObject, managedFields: string): Promise<CacheEntry> {
    const write: Write = { kind: 'delete', bytes: encodeCanonical(last, managedFields) };
    return this.#commit(write, last) as Promise<CacheEntry>;
  }

  async check(): Promise<void> {
    await this.#commit({ kind: 'check' }, undefined);
  }

  isOutdated(): Promise<boolean> | undefined {
    return this.dependencies.store.isOutdated?.(this.shard.states.type, this.key);
  }

  async #commit(
    write: Write,
    object: KubeObject | undefined,
    guards?: readonly Guard[],
  ): Promise<CacheEntry | undefined> {
    const { current, key, dependencies, shard, ask } = this;
    const { slot, token, states } = shard;
    if (!shard.isOwned) throw new MovedError(ask.address);
    const reason = write.kind === 'check' ? undefined : dependencies.store.writeBlocker?.(states.type);
    if (reason !== undefined) throw new InternalError(reason);
    if (write.kind !== 'check') current?.pin?.();
    const { attempt, target } = (ask.message ?? {}) as { attempt?: string; target?: WriteTarget };
    const { outcome, entry } = await dependencies.commits.commit(
      states,
      {
        slot,
        token,
        key: current?.key ?? copyString(key),
        expected: current?.revision ?? 0,
        guards: attempt ? [attemptGuard(attempt), ...(guards ?? [])] : guards,
        write,
        previous: current && { labels: current.labels, fields: current.fields },
        selectables: object && { labels: object.metadata.labels, fields: fieldsOf(this.definition, object) },
        isTerminating: current !== undefined && Boolean(object?.metadata.deletionTimestamp),
        isStatus: target === 'status',
        askId: write.kind === 'check' || !ask.id ? undefined : ask.id,
      },
      object,
    );
    switch (outcome.kind) {
      case 'committed':
        if (write.kind !== 'check' && ask.id) shard.records.recordWrite(ask.id, outcome.revision);
        return entry;
      case 'guard-failed':
        throw dependencies.behaviour.guardError(outcome.guard, this);
      case 'full':
        throw new ServiceUnavailableError(outcome.lacksMemory ? MEMORY_FULL : DISK_FULL, 10);
      case 'not-owner':
      case 'generation':
        dependencies.shards.markLost(states.type, slot, token, outcome.kind);
        throw new MovedError(ask.address);
      case 'conflict':
        throw new StaleStateError(
          `${ask.address}: the store has revision ${outcome.found}, but ${current?.revision ?? 0} was expected although this host owns the shard`,
        );
    }
  }
}

/** Defaults and managed fields can make the stored object larger than the request. */
const tooLarge = (bytes: number) =>
  new RequestEntityTooLargeError(`the stored object would have ${bytes} bytes, and the limit is ${OBJECT_BYTES_MAX}`);

/** Copies a string. A V8 slice of the address would retain the whole address for as long as the object exists. */
const copyString = (text: string): string => [text.slice(0, 1), text.slice(1)].join('');
