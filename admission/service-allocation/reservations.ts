/**
 * The reservations of one write of a Service. An address or node port is reserved by creating an object with its name,
 * so two Services can never hold the same one. The Service is written afterwards, with the UIDs of the reservations
 * that it depends on. Unused reservations are released.
 */
import { AlreadyExistsError } from '../../schemas/errors.js';
import {
  type AllocatedItem,
  isPermanentReservation,
  reservationOf,
} from '../../schemas/kinds/networking/service-allocations.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { Random } from '../../runtime/process/random.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { ResourceClient } from '../../runtime/writes/resource-client.js';

export interface ReservationDependencies {
  readonly caches: ResourceCaches;
  readonly random: Random;
  /** A client with the control plane's identity. */
  readonly client: ResourceClient;
}

export interface Reservation extends AllocatedItem {
  readonly uid: string;
}

export class Reservations {
  readonly #taken: Reservation[] = [];

  constructor(
    private readonly deps: ReservationDependencies,
    private readonly owner: KubeObject['metadata'],
    readonly isDryRun: boolean,
  ) {}

  get uids(): readonly string[] {
    return this.#taken.map(({ uid }) => uid);
  }

  has({ type, name }: AllocatedItem): boolean {
    return this.#taken.some((taken) => taken.type === type && taken.name === name);
  }

  /** Returns false if it is already taken. A dry run only checks. Throws StatusError. */
  async reserve(holding: AllocatedItem): Promise<boolean> {
    const { caches, client, random } = this.deps;
    const reservation = { ...holding, uid: random.uuid() };
    if (this.isDryRun) {
      if (this.has(holding) || (await caches.of(holding.type)).get(holding.name)) return false;
      this.#taken.push(reservation);
      return true;
    }
    const { metadata, ...rest } = reservationOf(holding, this.owner);
    this.#taken.push(reservation); // Recorded first, because the create may succeed without a reply.
    try {
      await client.create(holding.type, { ...rest, metadata: { ...metadata, uid: reservation.uid } });
      return true;
    } catch (error) {
      if (!(error instanceof AlreadyExistsError)) throw error;
      this.#taken.splice(this.#taken.indexOf(reservation), 1);
      return isPermanentReservation(holding, this.owner) && (await this.#isOurs(holding));
    }
  }

  async #isOurs({ type, name }: AllocatedItem): Promise<boolean> {
    const found = await this.deps.client.read(type, name);
    const parent = found?.object['spec']?.parentRef as { namespace?: string; name?: string } | undefined;
    return parent?.namespace === this.owner.namespace && parent?.name === this.owner.name;
  }

  /** Releases all reservations except `kept`. Call only if the write's outcome is known. */
  async releaseReservations(kept: readonly AllocatedItem[] = []): Promise<void> {
    if (this.isDryRun) return;
    const isKept = ({ type, name }: AllocatedItem) => kept.some((held) => held.type === type && held.name === name);
    const unused = this.#taken.filter((taken) => !isKept(taken) && !isPermanentReservation(taken, this.owner));
    await releaseReservations(this.deps.client, unused);
  }
}

/** Kept short, because the write's outcome is already known and its reply waits for the release. */
const RELEASE_MS = 5_000;

/**
 * The UID precondition protects other Services' reservations. A controller cleans up any that cannot be released now.
 * Never throws.
 */
export async function releaseReservations(client: ResourceClient, reservations: readonly Reservation[]): Promise<void> {
  await Promise.allSettled(
    reservations.map(({ type, name, uid }) =>
      client.delete(type, name, { preconditions: { uid } }, { budgetMs: RELEASE_MS }),
    ),
  );
}
