/** Runs instead of the built-in load balancer when that is switched off, and removes the addresses it had assigned. */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import type { Node, ObjectKey, Service } from '../../../schemas/meta/object.js';
import { internalAddressOf } from '../../../schemas/kinds/core/node-address.js';
import { externalAddressOf } from '../../../schemas/addresses/external-address.js';
import { announcerOf, otherConditions } from '../../../schemas/addresses/balancer-pool.js';
import { unlessGone } from '../write-errors.js';
import { reportReservedPorts } from './reserved-port-events.js';

const nodeAddressesView: ViewSpec<readonly string[]> = {
  type: 'nodes',
  project: (node) => [internalAddressOf(node as Node) ?? [], externalAddressOf(node as Node) ?? []].flat(),
  indexes: { address: (addresses) => addresses },
};

const serviceUidsView: ViewSpec<string> = {
  type: 'services',
  concerns: (_, fields) => fields['spec.type'] === 'LoadBalancer',
  project: ({ metadata }) => metadata.uid,
};

export class BalancerReleaseController implements Controller {
  readonly name = 'service-controller';
  readonly concurrency = 1;
  #nodes!: View<readonly string[]>;
  #services!: View<string>;

  /** Reconciles only once: every address that is assigned after this start belongs to another controller. */
  async start(context: ControllerContext): Promise<void> {
    await reportReservedPorts(context);
    this.#nodes = await context.views.of(nodeAddressesView);
    this.#services = await context.views.of(serviceUidsView);
    for (const [key] of this.#services.all()) context.enqueue(key);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const uid = this.#services.get(key);
    if (uid === undefined) return done;
    const released = (service: Service) =>
      this.#hasOwnAddress(service)
        ? { ...service.status, loadBalancer: {}, conditions: otherConditions(service) }
        : undefined;
    await unlessGone(client.updateStatus<Service>('services', key, uid, released), [404]);
    return done;
  }

  #hasOwnAddress(service: Service): boolean {
    if (announcerOf(service) !== undefined) return true;
    if (service.spec?.loadBalancerClass) return false;
    const ingress = service.status?.loadBalancer?.ingress ?? [];
    return ingress.some(({ ip = '', ipMode }) => ipMode === 'Proxy' && !this.#nodes.by('address', ip).next().done);
  }
}
