/**
 * Audits the writes of controllers, the scheduler and node links, which do not pass through a gateway. A write resolves
 * only after its event is written.
 */
import { bindingOf } from '../../runtime/writes/binding.js';
import { evictionOf } from '../../runtime/writes/eviction.js';
import { type Originator, ResourceClient } from '../../runtime/writes/resource-client.js';
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { Written } from '../../schemas/messages/resource.js';
import { type KubeObject, keyOfObject, type ObjectKey, splitKey } from '../../schemas/meta/object.js';
import type { AuditDependencies } from './audited-request.js';
import { AuditedWrite } from './audited-write.js';
import type { InternalWrite } from './internal-request.js';

type Arguments<M extends keyof ResourceClient> = Parameters<ResourceClient[M]>;

/** Calls `recordAttempt` with the request body if there is something to write. */
type WriteOperation<W> = (client: ResourceClient, recordAttempt: (body: unknown) => void) => Promise<W>;

export class AuditedClient extends ResourceClient {
  readonly #unaudited: ResourceClient;

  /** `clientOf` creates the underlying client. */
  constructor(
    private readonly deps: AuditDependencies & { readonly kinds: KindCatalog },
    private readonly originator: Originator,
    private readonly clientOf: (originator: Originator) => ResourceClient,
  ) {
    super();
    this.#unaudited = clientOf(originator);
  }

  /** Writes by users are not wrapped, because their HTTP requests are audited already. */
  as(originator: Originator): ResourceClient {
    return originator.class === 'user'
      ? this.clientOf(originator)
      : new AuditedClient(this.deps, originator, this.clientOf);
  }

  by(...args: Arguments<'by'>): ResourceClient {
    return new AuditedClient(this.deps, this.originator, (originator) => this.clientOf(originator).by(...args));
  }

  create(...[type, draft, options]: Arguments<'create'>): Promise<Written> {
    const write = { verb: 'create', type, namespace: draft.metadata.namespace } as const;
    return this.#auditWrite(write, draft, (client) => client.create(type, draft, options));
  }

  replace(...[type, object, options]: Arguments<'replace'>): Promise<Written> {
    const write = writeOf('update', type, keyOfObject(object), options?.target);
    return this.#auditWrite(write, object, (client) => client.replace(type, object, options));
  }

  patch(...[type, key, message, options]: Arguments<'patch'>): Promise<Written> {
    const write = writeOf('patch', type, key, message.target);
    return this.#auditWrite(write, message.patch, (client) => client.patch(type, key, message, options));
  }

  /** Expiry is not audited, because no client requested it. */
  delete(...[type, key, message, options]: Arguments<'delete'>): Promise<Written> {
    const perform = (client: ResourceClient) => client.delete(type, key, message, options);
    const body = { kind: 'DeleteOptions', apiVersion: 'v1', ...message };
    return options?.isExpiry ? perform(this.#unaudited) : this.#auditWrite(writeOf('delete', type, key), body, perform);
  }

  /** A Binding from an external scheduler was already audited by the gateway that received it. */
  bind(...[key, message, options]: Arguments<'bind'>): Promise<Written> {
    const perform = (client: ResourceClient) => client.bind(key, message, options);
    if (message.isAdmitted) return perform(this.#unaudited);
    return this.#auditWrite(writeOf('create', 'pods', key, 'binding'), bindingOf(key, message), perform);
  }

  evict(...[key, message, options]: Arguments<'evict'>): Promise<Written> {
    return this.#auditWrite(writeOf('delete', 'pods', key), undefined, (client) => client.evict(key, message, options));
  }

  evictWithinBudgets(...[key, message, eviction]: Arguments<'evictWithinBudgets'>): Promise<Written> {
    const perform = (client: ResourceClient) => client.evictWithinBudgets(key, message, eviction);
    return this.#auditWrite(writeOf('create', 'pods', key, 'eviction'), eviction ?? evictionOf(key, message), perform);
  }

  account(...[quota, message]: Arguments<'account'>): Promise<Written> {
    const write = writeOf('update', 'resourcequotas', quota, 'status');
    return this.#auditWrite(write, undefined, (client) => client.account(quota, message));
  }

  admit(...write: Arguments<'admit'>): Promise<KubeObject> {
    return this.#unaudited.admit(...write);
  }

  read(...args: Arguments<'read'>): ReturnType<ResourceClient['read']> {
    return this.#unaudited.read(...args);
  }

  updateStatus<T extends KubeObject>(
    type: string,
    key: ObjectKey,
    uid: string,
    change: (object: T) => T['status'] | undefined,
  ): Promise<Written | undefined> {
    return this.#auditAttempts(writeOf('update', type, key, 'status'), (client, recordAttempt) =>
      client.updateStatus<T>(type, key, uid, (object) => {
        const status = change(object);
        if (status !== undefined) recordAttempt({ ...object, status });
        return status;
      }),
    );
  }

  update<T extends KubeObject>(
    type: string,
    key: ObjectKey,
    uid: string,
    change: (object: T) => T | undefined,
  ): Promise<Written | undefined> {
    return this.#auditAttempts(writeOf('update', type, key), (client, recordAttempt) =>
      client.update<T>(type, key, uid, (object) => {
        const next = change(object);
        if (next !== undefined && next !== object) recordAttempt(next);
        return next;
      }),
    );
  }

  #auditWrite(
    write: InternalWrite,
    body: unknown,
    perform: (client: ResourceClient) => Promise<Written>,
  ): Promise<Written> {
    return this.#auditAttempts(write, (client, recordAttempt) => {
      recordAttempt(body);
      return perform(client);
    });
  }

  /** Internal types, which the API does not serve, are not audited. */
  #auditAttempts<W extends Written | undefined>(write: InternalWrite, perform: WriteOperation<W>): Promise<W> {
    const { deps, originator } = this;
    const definition = deps.kinds.byType(write.type);
    const audit = definition && AuditedWrite.createIfAudited(deps, originator, write, definition);
    if (!audit || deps.kinds.versionsOf(write.type).length === 0) return perform(this.#unaudited, () => {});
    return audit.logOutcome(
      perform(this.clientOf({ ...originator, annotate: audit.annotate }), (body) => audit.recordAttempt(body)),
    );
  }
}

const writeOf = (verb: InternalWrite['verb'], type: string, key: ObjectKey, subresource?: string): InternalWrite => ({
  verb,
  type,
  ...splitKey(key),
  subresource,
});
