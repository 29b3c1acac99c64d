/**
 * Mirrors the manually managed Endpoints of selectorless Services into EndpointSlices, because proxies and DNS read
 * only EndpointSlices.
 */
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import {
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../../runtime/shards/ranking.js';
import type { View } from '../../../../runtime/views/view.js';
import type { EndpointSlice } from '../../../../schemas/kinds/networking/endpoint-slice.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import type { ObjectKey, Service } from '../../../../schemas/meta/object.js';
import { MIRRORED_MAX, mirrorSubsets, type MirrorResult } from './endpoints-mirror.js';
import { type Endpoints, endpointsView, isElection } from './endpoints-view.js';
import { nextSlices } from './next-slices.js';
import { hasSelector, servicesView } from './service-view.js';
import { MANAGED_BY, SERVICE_NAME, serviceOf, slicesViewOf } from './slice-view.js';
import { removeSlices, writeSlices } from './slice-writes.js';
import { withoutTriggerTime } from './trigger-time.js';

const MANAGER = 'endpointslicemirroring-controller.k8s.io';
const SKIP = 'endpointslice.kubernetes.io/skip-mirror';
const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

const slicesView = slicesViewOf(MANAGER);

const isMirrored = (endpoints: Endpoints): boolean =>
  endpoints.metadata.labels?.[SKIP] !== 'true' && !isElection(endpoints);

function textsOf({ metadata }: Endpoints) {
  const { [LAST_APPLIED]: _, ...annotations } = withoutTriggerTime(metadata.annotations);
  const labels = { ...metadata.labels, [SERVICE_NAME]: metadata.name, [MANAGED_BY]: MANAGER };
  return { labels, annotations };
}

export class MirroringController implements Controller {
  readonly name = 'endpointslicemirroring-controller';
  readonly component = 'endpoint-slice-mirroring-controller';
  /** It reads no pods, but shares views with the other endpoint controllers that run there. */
  readonly home = podsHome;
  readonly concurrency = 5;
  #context!: ControllerContext;
  #services!: View<Service>;
  #endpoints!: View<Endpoints>;
  #slices!: View<EndpointSlice>;

  async start(context: ControllerContext): Promise<void> {
    const { views } = context;
    this.#context = context;
    [this.#services, this.#endpoints, this.#slices] = await Promise.all([
      views.of(servicesView),
      views.of(endpointsView),
      views.of(slicesView),
    ]);
    context.watch(this.#services, (_, key) => this.#affectedKeys(key));
    context.watch(this.#endpoints, (_, key) => this.#affectedKeys(key));
    context.watch(this.#slices, (slice) => [serviceOf(slice)]);
  }

  /** Skips Services that are missing or have a selector, as most do, unless mirrored slices remain to be deleted. */
  #affectedKeys(key: ObjectKey): readonly ObjectKey[] {
    const service = this.#services.get(key);
    const isManual = service !== undefined && !hasSelector(service);
    return isManual || !this.#slices.by('service', key).next().done ? [key] : [];
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const [service, endpoints] = [this.#services.get(key), this.#endpoints.get(key)];
    const existing = [...this.#slices.by('service', key)];
    if (service && !hasSelector(service) && endpoints && isMirrored(endpoints)) {
      await this.#mirror(endpoints, existing, client);
    } else await removeSlices(client, existing);
    return done;
  }

  async #mirror(endpoints: Endpoints, existing: readonly EndpointSlice[], client: ResourceClient): Promise<void> {
    const mirror = mirrorSubsets(endpoints.subsets);
    this.#recordEvents(endpoints, mirror);
    const { labels, annotations } = textsOf(endpoints);
    const { uid } = endpoints.metadata;
    const isUpToDate = ({ metadata }: EndpointSlice) =>
      deepEqual(metadata.labels, labels) &&
      deepEqual(metadata.annotations ?? {}, annotations) &&
      metadata.ownerReferences?.some((owner) => owner.uid === uid) === true;
    const changes = nextSlices(existing, mirror.groups, isUpToDate, MIRRORED_MAX);
    await writeSlices(client, endpoints, changes, { labels, annotations: () => annotations });
  }

  #recordEvents(endpoints: Endpoints, { invalid, tooMany }: MirrorResult): void {
    const recordEvent = (reason: string, message: string) =>
      this.#context.events.record(endpoints, 'Warning', reason, message);
    if (invalid > 0)
      recordEvent('InvalidIPAddress', `Skipped ${invalid} invalid IP addresses when mirroring to EndpointSlices`);
    if (tooMany === 0) return;
    const limitMessage = `A max of ${MIRRORED_MAX} addresses can be mirrored to EndpointSlices per Endpoints subset.`;
    recordEvent('TooManyAddressesToMirror', `${limitMessage} ${tooMany + invalid} addresses were skipped`);
  }
}
