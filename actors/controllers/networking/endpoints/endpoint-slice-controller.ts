/**
 * Maintains size-limited EndpointSlices for each Service with a selector:
 * https://kubernetes.io/docs/concepts/services-networking/endpoint-slices/.
 */
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import {
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../../runtime/shards/ranking.js';
import type { View, ViewChange } from '../../../../runtime/views/view.js';
import type { EndpointSlice } from '../../../../schemas/kinds/networking/endpoint-slice.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import { keyOfObject, type ObjectKey, type Service } from '../../../../schemas/meta/object.js';
import { type NodeItem, nodesView } from '../../node-view.js';
import type { PodItem } from '../../pod-view.js';
import { isRoutine, messageOf } from '../../write-errors.js';
import { nextSlices, type SliceGroup } from './next-slices.js';
import { ServicePods } from './service-pods.js';
import { serviceGroups } from './service-slices.js';
import { isHeadless, selectsPods } from './service-view.js';
import { HEADLESS, MANAGED_BY, SERVICE_NAME, serviceOf, slicesViewOf } from './slice-view.js';
import { writeSlices } from './slice-writes.js';
import { balanceZones, cpuShares, ZONE } from './zone-balance.js';
import { withTriggerTime, publishedInSlices, triggerTime } from './trigger-time.js';

const MANAGER = 'endpointslice-controller.k8s.io';
const ENDPOINTS_MAX = 100;

const slicesView = slicesViewOf(MANAGER);

/** Returns the Service's labels plus those by which clients select slices. */
function labelsOf(service: Service): Readonly<Record<string, string>> {
  const { [HEADLESS]: _, ...labels } = service.metadata.labels ?? {};
  const own = { [SERVICE_NAME]: service.metadata.name, [MANAGED_BY]: MANAGER };
  return { ...labels, ...own, ...(isHeadless(service) && { [HEADLESS]: '' }) };
}

export class EndpointSliceController implements Controller {
  readonly name = 'endpointslice-controller';
  readonly component = 'endpoint-slice-controller';
  readonly home = podsHome;
  readonly concurrency = 5;
  #context!: ControllerContext;
  #pods!: ServicePods;
  #slices!: View<EndpointSlice>;
  #nodes!: View<NodeItem>;

  async start(context: ControllerContext): Promise<void> {
    const { views } = context;
    this.#context = context;
    [this.#slices, this.#nodes] = await Promise.all([views.of(slicesView), views.of(nodesView)]);
    this.#pods = await ServicePods.open(context);
    context.watchChanges(this.#nodes, (change) => this.#followNode(change));
    context.watchChanges(this.#slices, ({ before, after }) => {
      for (const slice of [before, after]) if (slice) this.#pods.wake(serviceOf(slice));
      return [];
    });
  }

  /** A pod's zone comes from its node, and zone hints depend on the node's readiness and CPU. */
  #followNode({ key, before, after }: ViewChange<NodeItem>): readonly ObjectKey[] {
    const isMoved = !before || !after || before.labels[ZONE] !== after.labels[ZONE];
    if (isMoved) this.#pods.wakeServicesOn(key);
    const isSame =
      !isMoved && before.conditions['Ready'] === after.conditions['Ready'] && before.cpuMillis === after.cpuMillis;
    return isSame ? [] : [...this.#pods.services.by('balanced', '')].map(keyOfObject);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const service = this.#pods.services.get(key);
    // The garbage collector deletes the slices of a deleted Service.
    if (!service) this.#pods.forget(key);
    else if (selectsPods(service)) await this.#write(service, [...this.#slices.by('service', key)], client);
    return done;
  }

  async #write(service: Service, existing: readonly EndpointSlice[], client: ResourceClient): Promise<void> {
    const pods = this.#pods.of(service);
    const { uid } = service.metadata;
    const isOwn = ({ metadata }: EndpointSlice) =>
      metadata.ownerReferences?.some((owner) => owner.uid === uid) === true;
    const labels = labelsOf(service);
    const own = existing.filter(isOwn);
    const groups = this.#balance(service, own, pods);
    const changes = nextSlices(own, groups, ({ metadata }) => deepEqual(metadata.labels, labels), ENDPOINTS_MAX);
    const removed = [...changes.removed, ...existing.filter((slice) => !isOwn(slice))];
    if (changes.written.length + removed.length === 0) return;
    const trigger = triggerTime(service, pods, publishedInSlices(own));
    try {
      await writeSlices(
        client,
        service,
        { written: changes.written, removed },
        { labels, annotations: withTriggerTime(trigger) },
      );
    } catch (error) {
      this.#recordEvent(service, error);
      throw error;
    }
  }

  /** Computes zone hints separately for each IP family. */
  #balance(service: Service, own: readonly EndpointSlice[], pods: readonly PodItem[]): readonly SliceGroup[] {
    const groups = serviceGroups(service, pods, (node) => this.#zoneOf(node));
    const shares = () => cpuShares([...this.#nodes.all()].map(([, node]) => node));
    return [...Map.groupBy(groups, ({ addressType }) => addressType)].flatMap(([family, some]) => {
      const before = own.filter(({ addressType }) => addressType === family).flatMap(({ endpoints = [] }) => endpoints);
      const { groups: balanced, event } = balanceZones(service, some, before, shares);
      if (event) {
        const message = `${event.message}, addressType: ${family}`;
        this.#context.events.record(service, event.type, event.reason, message);
      }
      return balanced;
    });
  }

  #zoneOf(name: string): string | undefined {
    const node = this.#nodes.get(name);
    return node && (node.labels[ZONE] ?? '');
  }

  #recordEvent(service: Service, error: unknown): void {
    if (isRoutine(error)) return;
    const { namespace, name } = service.metadata;
    const reason = `Error updating Endpoint Slices for Service ${namespace}/${name}: ${messageOf(error)}`;
    this.#context.events.record(service, 'Warning', 'FailedToUpdateEndpointSlices', reason);
  }
}
