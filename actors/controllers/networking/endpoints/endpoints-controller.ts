/** Maintains an Endpoints object for each Service with a selector, for clients that do not use EndpointSlices. */
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import {
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../../runtime/shards/ranking.js';
import type { View } from '../../../../runtime/views/view.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import type { ObjectKey, Service } from '../../../../schemas/meta/object.js';
import { isNamespaceTerminating, isRoutine, messageOf, unlessGone } from '../../write-errors.js';
import { type Endpoints, ENDPOINTS, endpointsView, isElection } from './endpoints-view.js';
import { ServicePods } from './service-pods.js';
import { listedPods, serviceSubsets } from './service-subsets.js';
import { isHeadless, selectsPods } from './service-view.js';
import { HEADLESS } from './slice-view.js';
import { type Subset, truncateSubsets } from './subsets.js';
import { withTriggerTime, publishedInEndpoints, triggerTime } from './trigger-time.js';

const ADDRESSES_MAX = 1_000;
const OVER_CAPACITY = 'endpoints.kubernetes.io/over-capacity';
/** The API server maintains these Endpoints itself. */
const API = 'default/kubernetes';

function labelsOf(service: Service): Record<string, string> {
  const { [HEADLESS]: _, ...labels } = service.metadata.labels ?? {};
  const managed = { 'endpoints.kubernetes.io/managed-by': 'endpoint-controller' };
  return { ...labels, ...managed, ...(isHeadless(service) && { [HEADLESS]: '' }) };
}

export class EndpointsController implements Controller {
  readonly name = 'endpoint-controller';
  readonly home = podsHome;
  readonly concurrency = 5;
  #context!: ControllerContext;
  #pods!: ServicePods;
  #endpoints!: View<Endpoints>;

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#endpoints = await context.views.of(endpointsView);
    this.#pods = await ServicePods.open(context);
    const { services } = this.#pods;
    // Clean up the Endpoints of Services that were deleted while no controller ran. Endpoints that appear later without
    // a Service are left alone, because the Service may be about to be created.
    for (const [key, endpoints] of this.#endpoints.all())
      if (!services.get(key) && !isElection(endpoints)) context.enqueue(key);
    context.watchChanges(this.#endpoints, ({ key }) => {
      if (services.get(key)) this.#pods.wake(key);
      return [];
    });
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const service = this.#pods.services.get(key);
    const endpoints = this.#endpoints.get(key);
    if (service && selectsPods(service)) await this.#write(service, endpoints, client);
    if (!service) {
      this.#pods.forget(key);
      if (endpoints && key !== API) await this.#remove(key, endpoints, client);
    }
    return done;
  }

  /** Checks the store first, because the view may not have a new Service yet. */
  async #remove(key: ObjectKey, { metadata: { uid } }: Endpoints, client: ResourceClient): Promise<void> {
    if (await client.read('services', key)) return;
    await unlessGone(client.delete(ENDPOINTS, key, { preconditions: { uid } }));
  }

  async #write(service: Service, existing: Endpoints | undefined, client: ResourceClient): Promise<void> {
    const pods = listedPods(service, this.#pods.of(service));
    const all = serviceSubsets(service, pods);
    const subsets = truncateSubsets(all, ADDRESSES_MAX);
    const labels = labelsOf(service);
    const over = subsets === all ? undefined : 'truncated';
    const { metadata } = existing ?? {};
    const isUpToDate =
      deepEqual(existing?.subsets ?? [], subsets) &&
      deepEqual(metadata?.labels, labels) &&
      metadata?.annotations?.[OVER_CAPACITY] === over;
    if (existing && isUpToDate) return;
    const trigger = triggerTime(service, pods, existing && publishedInEndpoints(existing.subsets));
    const { [OVER_CAPACITY]: _, ...others } = withTriggerTime(trigger)(metadata?.annotations);
    const annotations = { ...others, ...(over && { [OVER_CAPACITY]: over }) };
    await this.#send(service, existing, { labels, annotations }, subsets, client);
  }

  async #send(
    service: Service,
    existing: Endpoints | undefined,
    texts: Pick<Endpoints['metadata'], 'labels' | 'annotations'>,
    subsets: Subset[],
    client: ResourceClient,
  ): Promise<void> {
    const { name, namespace } = service.metadata;
    const content = { apiVersion: 'v1', kind: 'Endpoints', ...(subsets.length > 0 && { subsets }) } as const;
    try {
      if (existing) await client.replace(ENDPOINTS, { ...content, metadata: { ...existing.metadata, ...texts } });
      else if (!service.metadata.deletionTimestamp)
        await client.create(ENDPOINTS, { ...content, metadata: { name, namespace, ...texts } });
    } catch (error) {
      if (isNamespaceTerminating(error)) return;
      this.#recordEvent(service, existing, error);
      throw error;
    }
  }

  #recordEvent(service: Service, existing: Endpoints | undefined, error: unknown): void {
    if (isRoutine(error)) return;
    const { namespace, name } = service.metadata;
    const about = {
      apiVersion: 'v1',
      kind: 'Endpoints',
      metadata: { namespace, name, uid: '', ...existing?.metadata },
    };
    const [reason, what] = existing
      ? ['FailedToUpdateEndpoint', 'update endpoint']
      : ['FailedToCreateEndpoint', 'create endpoint for service'];
    const problem = `Failed to ${what} ${namespace}/${name}: ${messageOf(error)}`;
    this.#context.events.record(about, 'Warning', reason, problem);
  }
}
