/** Tracks Services and the pods that they select, for the Endpoints and EndpointSlice controllers. */
import type { ControllerContext } from '../../../../runtime/reconcile/controller.js';
import type { View, ViewChange } from '../../../../runtime/views/view.js';
import { originalPodLabelsOf } from '../../../../schemas/federation/site-copies.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import { containsLabels } from '../../../../schemas/meta/label-selector.js';
import { keyOfObject, type ObjectKey, type Service } from '../../../../schemas/meta/object.js';
import { batchingDelayMs } from '../../batching-delay.js';
import { type PodItem, podsView } from '../../pod-view.js';
import { servicesOf, servicesView } from './service-view.js';

/** Whether a pod change affects endpoints. Most do not, such as container status changes or any before it has an IP. */
function isConcerned({ before, after }: ViewChange<PodItem>): boolean {
  if (!before?.address || !after?.address) return Boolean(before?.address ?? after?.address);
  return !(
    before.ready === after.ready &&
    before.terminating === after.terminating &&
    before.uid === after.uid &&
    deepEqual(before.address, after.address) &&
    deepEqual(before.labels, after.labels)
  );
}

/** A Service that selects `db-0` by name also gets the sites' copies of that pod. */
function isSelected({ spec }: Service, { serviceLabels }: PodItem): boolean {
  if (containsLabels(spec!.selector, serviceLabels)) return true;
  const original = originalPodLabelsOf(serviceLabels);
  return original !== undefined && containsLabels(spec!.selector, original);
}

export class ServicePods {
  /** Each Service's pod count at its last reconcile. */
  readonly #sizes = new Map<ObjectKey, number>();

  private constructor(
    private readonly context: ControllerContext,
    readonly services: View<Service>,
    private readonly pods: View<PodItem>,
  ) {}

  /** Enqueues each Service at startup, and whenever the Service or the endpoint data of its pods changes. */
  static async open(context: ControllerContext): Promise<ServicePods> {
    const { views } = context;
    const [services, pods] = await Promise.all([views.of(servicesView), views.of(podsView)]);
    const followed = new ServicePods(context, services, pods);
    context.watch(services, (_, key) => [key]);
    context.watchChanges(pods, (change) => followed.#follow(change));
    return followed;
  }

  #follow(change: ViewChange<PodItem>): readonly ObjectKey[] {
    if (this.services.size === 0 || !isConcerned(change)) return [];
    for (const pod of [change.before, change.after]) if (pod?.address) this.wakeServicesOf(pod);
    return [];
  }

  wakeServicesOf({ namespace, serviceLabels }: PodItem): void {
    for (const service of servicesOf(this.services, namespace, serviceLabels)) this.wake(keyOfObject(service));
    const original = originalPodLabelsOf(serviceLabels);
    if (original) for (const service of servicesOf(this.services, namespace, original)) this.wake(keyOfObject(service));
  }

  wakeServicesOn(node: string): void {
    for (const pod of this.pods.by('node', node)) if (pod.address) this.wakeServicesOf(pod);
  }

  wake(service: ObjectKey): void {
    this.context.enqueue(service, batchingDelayMs(this.#sizes.get(service) ?? 0));
  }

  /** Returns the selected pods that have an address, ready or not. */
  of(service: Service): readonly PodItem[] {
    const { namespace = '' } = service.metadata;
    const pods: PodItem[] = [];
    for (const pod of this.pods.by('namespace', namespace)) if (pod.address && isSelected(service, pod)) pods.push(pod);
    this.#sizes.set(keyOfObject(service), pods.length);
    return pods;
  }

  forget(service: ObjectKey): void {
    this.#sizes.delete(service);
  }
}
