/**
 * Keeps reserved cluster IPs and node ports consistent with Services. A reservation without a Service is left by a
 * writer that crashed between its steps. A Service without a reservation results from a store that lost its latest
 * writes, or from a user deleting an IPAddress.
 */
import {
  ADDRESS_TYPE,
  type AllocatedItem,
  allocatedItemsOf,
  isPermanentReservation,
  isReservation,
  NODE_PORT_TYPE,
  reservationOf,
} from '../../../schemas/kinds/networking/service-allocations.js';
import { keyOf, type ObjectKey, type Service, splitKey } from '../../../schemas/meta/object.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import type { NamespaceGuards } from '../../../runtime/reconcile/namespace-guards.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import { unlessGone } from '../write-errors.js';

/** The longest that a write may take. A reservation is created before its Service. */
const UNUSED_MS = 60_000;
/** The longest that one view may lag behind another. */
const MISSING_MS = 5_000;

interface Holder {
  readonly key: ObjectKey;
  readonly uid: string;
  readonly holdings: readonly string[];
}

interface Reserved {
  readonly uid: string;
  /** The key of the Service that holds the reservation. */
  readonly owner: ObjectKey;
}

const idOf = ({ type, name }: AllocatedItem): string => `${type}/${name}`;

const holdersView: ViewSpec<Holder> = {
  type: 'services',
  project: (object, key) => ({
    key,
    uid: object.metadata.uid,
    holdings: allocatedItemsOf(object as Service).map(idOf),
  }),
  indexes: { holding: ({ holdings }) => holdings },
};

const reservedView = (type: AllocatedItem['type']): ViewSpec<Reserved> => ({
  type,
  project({ metadata, spec }) {
    const { namespace, name = '' } = (spec?.parentRef ?? {}) as { namespace?: string; name?: string };
    return isReservation(type, metadata.labels) ? { uid: metadata.uid, owner: keyOf(namespace, name) } : undefined;
  },
});
const reservedViews = [reservedView(ADDRESS_TYPE), reservedView(NODE_PORT_TYPE)];

export class ReservationController implements Controller {
  readonly name = 'ipallocator-repair-controller';
  readonly concurrency = 10;
  /** The monotonic time since which each key has been inconsistent. */
  readonly #since = new Map<string, number>();
  readonly #reserved = new Map<string, View<Reserved>>();
  #context!: ControllerContext;
  #holders!: View<Holder>;

  constructor(private readonly guards: NamespaceGuards) {}

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#holders = await context.views.of(holdersView);
    for (const spec of reservedViews) {
      const view = await context.views.of(spec);
      this.#reserved.set(spec.type, view);
      context.watch(view, (_, name) => [`${spec.type}/${name}`]);
    }
    context.watch(this.#holders, ({ holdings }) => holdings);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const [type, name] = key.split('/') as [AllocatedItem['type'], string];
    const holding = { type, name };
    const reserved = this.#reserved.get(type)!.get(name);
    const holders = [...this.#holders.by('holding', key)];
    const isUsed = reserved && holders.some((holder) => holder.key === reserved.owner);
    if (isUsed || (!reserved && holders.length === 0)) {
      this.#since.delete(key);
      for (const holder of holders) if (holder.key !== reserved?.owner) this.#reportConflict(holder, holding);
      return done;
    }
    const waitMs = this.#waitMs(key, reserved ? UNUSED_MS : MISSING_MS);
    if (waitMs > 0) return again(waitMs);
    this.#since.delete(key);
    if (reserved) await this.#free(holding, reserved, client);
    else await this.#reserve(holding, holders[0]!, client);
    return done;
  }

  #waitMs(key: string, graceMs: number): number {
    const nowMs = this.#context.clock.monotonic();
    const since = this.#since.get(key) ?? nowMs;
    this.#since.set(key, since);
    return since + graceMs - nowMs;
  }

  /**
   * Releases an unused reservation. It first closes the guard, so that no write that relies on the reservation can
   * still commit. It then reads the Service from the store, because the view may be stale.
   */
  async #free(holding: AllocatedItem, { uid, owner }: Reserved, client: ResourceClient): Promise<void> {
    const { namespace, name } = splitKey(owner);
    if (isPermanentReservation(holding, { namespace, name })) return;
    await this.guards.close('services', `reservation/${uid}`);
    if (await this.#isHeld(holding, owner, client)) return;
    await unlessGone(client.delete(holding.type, holding.name, { preconditions: { uid } }));
  }

  async #reserve(holding: AllocatedItem, { key }: Holder, client: ResourceClient): Promise<void> {
    if (!(await this.#isHeld(holding, key, client))) return;
    const { namespace, name } = splitKey(key);
    await unlessGone(client.create(holding.type, reservationOf(holding, { namespace, name })));
  }

  async #isHeld(holding: AllocatedItem, owner: ObjectKey, client: ResourceClient): Promise<boolean> {
    const stored = await client.read('services', owner);
    return (
      stored !== undefined && allocatedItemsOf(stored.object as Service).some((held) => idOf(held) === idOf(holding))
    );
  }

  /** Reports a double allocation, which can happen only if the store lost acknowledged writes. */
  #reportConflict({ key, uid }: Holder, { type, name: what }: AllocatedItem): void {
    const isAddress = type === ADDRESS_TYPE;
    const { namespace, name } = splitKey(key);
    const service = { apiVersion: 'v1', kind: 'Service', metadata: { namespace, name, uid } };
    const reason = isAddress ? 'ClusterIPAlreadyAllocated' : 'PortAlreadyAllocated';
    const message = `${isAddress ? 'Cluster IP' : 'Port'} ${what} was assigned to multiple services; please recreate service`;
    this.#context.events.record(service, 'Warning', reason, message);
  }
}
