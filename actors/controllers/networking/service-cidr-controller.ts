/** Maintains the Ready condition of ServiceCIDRs, and blocks a deletion that would leave an address without a range. */
import { isReservation, ADDRESS_TYPE } from '../../../schemas/kinds/networking/service-allocations.js';
import type { ServiceCidr } from '../../../schemas/kinds/networking/service-cidr.js';
import { setCondition } from '../../../schemas/meta/conditions.js';
import { containsIp, type IpAddress, type IpRange, parseIp, parseIpRange } from '../../../schemas/go/ip-address.js';
import type { Condition, ObjectKey } from '../../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import { assertReadable } from '../../../runtime/views/unreadable.js';

const TYPE = 'servicecidrs.networking.k8s.io';
const FINALIZER = 'networking.k8s.io/service-cidr-finalizer';
/** Time for all allocators to observe that the range is being deleted. */
const GRACE_MS = 10_000;

const cidrsView: ViewSpec<ServiceCidr> = { type: TYPE, project: (object) => object as ServiceCidr };

const addressesView: ViewSpec<IpAddress> = {
  type: ADDRESS_TYPE,
  project: ({ metadata }) => (isReservation(ADDRESS_TYPE, metadata.labels) ? parseIp(metadata.name) : undefined),
};

const rangesOf = ({ spec }: ServiceCidr): IpRange[] => spec.cidrs.map((text) => parseIpRange(text)!);
const isInside = (ip: IpAddress, ranges: readonly IpRange[]) => ranges.some((range) => containsIp(range, ip));

export class ServiceCidrController implements Controller {
  readonly name = 'service-cidr-controller';
  readonly concurrency = 1;
  #context!: ControllerContext;
  #cidrs!: View<ServiceCidr>;
  #addresses!: View<IpAddress>;

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#cidrs = await context.views.of(cidrsView);
    this.#addresses = await context.views.of(addressesView);
    // Another range may cover the addresses of a terminating one.
    context.watch(this.#cidrs, (_, key) => [key, ...this.#terminating()]);
    context.watch(this.#addresses, () => this.#terminating());
  }

  #terminating(): ObjectKey[] {
    return [...this.#cidrs.all()].filter(([, { metadata }]) => metadata.deletionTimestamp).map(([key]) => key);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const cidr = this.#cidrs.get(key);
    if (!cidr) return done;
    const { uid, deletionTimestamp, finalizers = [] } = cidr.metadata;
    if (!deletionTimestamp) {
      if (!finalizers.includes(FINALIZER)) await this.#setFinalizers(cidr, [...finalizers, FINALIZER], client);
      await this.#writeCondition(
        key,
        uid,
        { type: 'Ready', status: 'True', message: 'Kubernetes Service CIDR is ready' },
        client,
      );
      return done;
    }
    if (this.#isNeeded(cidr)) {
      const message =
        'There are still IPAddresses referencing the ServiceCIDR, please remove them or create a new ServiceCIDR';
      await this.#writeCondition(key, uid, { type: 'Ready', status: 'False', reason: 'Terminating', message }, client);
      return done;
    }
    const waitMs = parseTime(deletionTimestamp) + GRACE_MS - this.#context.clock.now();
    if (waitMs > 0) return again(waitMs);
    await this.#setFinalizers(
      cidr,
      finalizers.filter((name) => name !== FINALIZER),
      client,
    );
    return done;
  }

  #isNeeded(cidr: ServiceCidr): boolean {
    const own = rangesOf(cidr);
    const others = [...this.#cidrs.all()].filter(([key]) => key !== cidr.metadata.name);
    const otherRanges = others.flatMap(([, other]) => rangesOf(other));
    assertReadable(this.#addresses);
    for (const [, ip] of this.#addresses.all()) if (isInside(ip, own) && !isInside(ip, otherRanges)) return true;
    return false;
  }

  async #setFinalizers({ metadata }: ServiceCidr, finalizers: string[], client: ResourceClient): Promise<void> {
    await client.update<ServiceCidr>(TYPE, metadata.name, metadata.uid, (object) => {
      return { ...object, metadata: { ...object.metadata, finalizers } };
    });
  }

  async #writeCondition(key: ObjectKey, uid: string, condition: Condition, client: ResourceClient): Promise<void> {
    const now = formatTime(this.#context.clock.now());
    await client.updateStatus<ServiceCidr>(TYPE, key, uid, ({ status }) => {
      const before = status?.conditions as unknown as readonly Condition[] | undefined;
      const conditions = setCondition(before, { reason: '', ...condition }, now);
      return conditions === before ? undefined : ({ ...status, conditions } as unknown as ServiceCidr['status']);
    });
  }
}
