/**
 * Allocates the cluster IPs and node ports of Services. They are reserved before the write, and those that the Service
 * no longer uses are released after it. If the process dies in between, a controller releases the orphaned
 * reservations.
 */
import { type FieldError, InvalidError } from '../../schemas/errors.js';
import { service as definition } from '../../schemas/kinds/networking/service.js';
import {
  changesAllocations,
  type AllocatedItem,
  allocatedItemsOf,
  isPermanentReservation,
} from '../../schemas/kinds/networking/service-allocations.js';
import type { Allocation, Written } from '../../schemas/messages/resource.js';
import type { Service } from '../../schemas/meta/object.js';
import type { Random } from '../../runtime/process/random.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { AdmissionPlugin, AdmissionRequest, Hold } from '../../runtime/writes/admission-plugin.js';
import {
  releaseReservations,
  type Reservation,
  type ReservationDependencies,
  Reservations,
} from '../service-allocation/reservations.js';
import { allocateSpec } from '../service-allocation/allocate-spec.js';
import { ServiceAllocator } from '../service-allocation/service-allocator.js';

export const serviceAllocation = (caches: ResourceCaches, random: Random): AdmissionPlugin => ({
  name: 'ServiceAllocation',
  handles: ({ definition: { type }, operation }) => type === definition.type && operation !== 'CONNECT',
  // Removing the last finalizer completes a deletion, which releases the Service's addresses.
  ignoresUpdate: ({ mayChange }) => !mayChange('spec') && !mayChange('metadata', 'finalizers'),
  complete: (request, client) => new ServiceHold(request, { caches, random, client }),
});

const isSameItem = (a: AllocatedItem) => (b: AllocatedItem) => a.type === b.type && a.name === b.name;
const without = (all: readonly AllocatedItem[], some: readonly AllocatedItem[]) =>
  all.filter((holding) => !some.some(isSameItem(holding)));

class ServiceHold implements Hold {
  readonly #next: Service | undefined;
  readonly #previous: Service | undefined;
  /** Undefined if the write changes none of the Service's allocations. */
  #reservations: Reservations | undefined;
  /**
   * The Service's reservations before the write. They are looked up first, because afterwards the same names may belong
   * to another Service.
   */
  #before: readonly Reservation[] = [];

  constructor(
    private readonly request: AdmissionRequest,
    private readonly deps: ReservationDependencies,
  ) {
    this.#next = request.object as Service | undefined;
    this.#previous = request.oldObject as Service | undefined;
  }

  async acquire(): Promise<Allocation | undefined> {
    const next = this.#next;
    const previous = this.#previous;
    if (previous) this.#before = await this.#reservationsOf(previous);
    if (!next || !changesAllocations(next, previous)) return undefined;
    if (!previous) assertValidName(next);
    this.#reservations = new Reservations(this.deps, next.metadata, this.request.dryRun);
    const spec = await allocateSpec(next, previous, new ServiceAllocator(this.deps), this.#reservations);
    return { basis: previous?.metadata.resourceVersion ?? '', spec, reservations: this.#reservations.uids };
  }

  async settle(written: Written | undefined): Promise<void> {
    const isDeleted = written?.result === 'deleted';
    const held = written && !isDeleted ? allocatedItemsOf(written.stored.object as Service) : [];
    await this.#reservations?.releaseReservations(held);
    if (!written || !this.#previous) return;
    if (isDeleted) await this.#cleanUp();
    if (isDeleted || this.#reservations) await this.#release(without(allocatedItemsOf(this.#previous), held));
  }

  async #release(former: readonly AllocatedItem[]): Promise<void> {
    const released = this.#before.filter((reservation) => former.some(isSameItem(reservation)));
    if (released.length > 0) await releaseReservations(this.deps.client, released);
  }

  /** As in Kubernetes, deletes the Endpoints of the same name, so that a new Service does not inherit them. */
  async #cleanUp(): Promise<void> {
    const { caches, client } = this.deps;
    const { key } = this.request;
    const endpoints = (await caches.of('endpoints').catch(() => undefined))?.get(key);
    if (endpoints) await client.delete('endpoints', key, { preconditions: { uid: endpoints.uid } }).catch(() => {});
  }

  async #reservationsOf(object: Service): Promise<readonly Reservation[]> {
    const { caches, client } = this.deps;
    const held = allocatedItemsOf(object).filter((holding) => !isPermanentReservation(holding, object.metadata));
    const found = held.map(async (holding): Promise<Reservation | undefined> => {
      const { type, name } = holding;
      const cached = (await caches.of(type)).get(name)?.uid;
      const uid = cached ?? (await client.read(type, name))?.object.metadata.uid;
      return uid === undefined ? undefined : { ...holding, uid };
    });
    return (await Promise.all(found)).filter((reservation) => reservation !== undefined);
  }
}

/** A reservation needs valid metadata for its Service. Throws InvalidError. */
function assertValidName(next: Service): void {
  const errors: FieldError[] = definition.validate(next);
  if (errors.some(({ field }) => field.startsWith('metadata.')))
    throw new InvalidError({ group: '', kind: 'Service', name: next.metadata.name }, errors);
}
