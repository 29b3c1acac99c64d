/** Probes the servers behind APIServices. Requests are proxied only to those that are available. */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  API_SERVICES,
  type ApiService,
  type RemoteApi,
  parseRemoteApi,
  serverNameOf,
} from '../../../runtime/aggregation/remote-api.js';
import type { RemoteServers } from '../../../runtime/aggregation/remote-servers.js';
import { AGGREGATOR } from '../../../runtime/aggregation/remote-user.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../runtime/shards/ranking.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import type { EndpointSlice } from '../../../schemas/kinds/networking/endpoint-slice.js';
import { conditionOf, setCondition } from '../../../schemas/meta/conditions.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { keyOf, type ObjectKey, type Service } from '../../../schemas/meta/object.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { serviceOf, SLICES } from '../networking/endpoints/slice-view.js';
import { messageOf } from '../write-errors.js';
import {
  type Availability,
  failedDiscovery,
  LOCAL,
  PASSED,
  type Reachable,
  checkReachability,
} from './availability.js';

/** Probe interval. A server can stop responding without any change to its Service. */
const CHECK_INTERVAL_MS = 30_000;
const SOON_MS = 5_000;
/** Attempts per probe, because one of several endpoints may be down. */
const TRIES = 3;

interface Registered {
  readonly uid: string;
  /** Undefined for a locally served API whose status does not report that yet. */
  readonly api: RemoteApi | undefined;
  readonly spec: ApiService['spec'];
}

const serviceKeyOf = ({ service: { namespace, name } }: RemoteApi): ObjectKey => keyOf(namespace, name);

/** APIServices that are remote or whose status needs an update. The `service` index uses the Service's key. */
const registeredView: ViewSpec<Registered> = {
  type: API_SERVICES,
  project(object) {
    const { metadata, spec, status }: ApiService = object;
    const api = parseRemoteApi(object);
    const isSpecified = conditionOf(status?.conditions, 'Available')?.reason === LOCAL.reason;
    return api || !isSpecified ? { uid: metadata.uid, api, spec } : undefined;
  },
  indexes: { service: ({ api }) => (api ? [serviceKeyOf(api)] : []) },
};

const backendsView: ViewSpec<Service> = { type: 'services', project: (object) => object as Service };

/** The `service` index uses the Service's key. */
const reachableView: ViewSpec<Reachable & { readonly service: ObjectKey }> = {
  type: SLICES,
  project(object) {
    const slice = object as EndpointSlice;
    return { service: serviceOf(slice), ports: slice.ports ?? [], endpoints: slice.endpoints ?? [] };
  },
  indexes: { service: ({ service }) => [service] },
};

interface Backends {
  readonly services: View<Service>;
  readonly slices: View<Reachable>;
}

export class AvailabilityController implements Controller {
  readonly name = 'apiservice-status-remote-available-controller';
  /** Reaching a server requires its pod. */
  readonly home = podsHome;
  readonly concurrency = 5;
  #context!: ControllerContext;
  #registered!: View<Registered>;
  #backends: Promise<Backends> | undefined;

  constructor(private readonly servers: Pick<RemoteServers, 'request'>) {}

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#registered = await context.views.of(registeredView);
    for (const [key] of this.#registered.all()) context.enqueue(key);
    // Ignore status changes, so that this controller's own writes do not trigger another probe.
    context.watchChanges(this.#registered, ({ key, before, after }) => {
      return !after || deepEqual(before?.spec, after.spec) ? [] : [key];
    });
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const registered = this.#registered.get(key);
    if (!registered) return done;
    const { uid, api } = registered;
    const found = api ? await this.#check(api) : LOCAL;
    const now = formatTime(this.#context.clock.now());
    await client.updateStatus<ApiService>(API_SERVICES, key, uid, ({ status }) => {
      const conditions = setCondition(status?.conditions, found, now);
      return conditions === status?.conditions ? undefined : { ...status, conditions: [...conditions] };
    });
    if (!api) return done;
    return again(found.status === 'True' ? CHECK_INTERVAL_MS : SOON_MS);
  }

  async #check(api: RemoteApi): Promise<Availability> {
    const { services, slices } = await this.#opened();
    const key = serviceKeyOf(api);
    return checkReachability(api, services.get(key), [...slices.by('service', key)]) ?? this.#probe(api);
  }

  async #probe(api: RemoteApi): Promise<Availability> {
    const path = `/apis/${api.apiVersion}`;
    const url = `https://${serverNameOf(api)}:${api.service.port}${path}`;
    let reason = '';
    for (let tries = 0; tries < TRIES; tries++) {
      try {
        const { status } = await this.servers.request(api, path, AGGREGATOR);
        if (status >= 200 && status < 300) return PASSED;
        reason = `bad status from ${url}: ${status}`;
      } catch (error) {
        reason = messageOf(error);
      }
    }
    return failedDiscovery(`failing or missing response from ${url}: ${reason}`);
  }

  /** Opens the views of Services and EndpointSlices lazily, because most clusters have no remote API. */
  #opened(): Promise<Backends> {
    this.#backends ??= this.#open().catch((error: unknown) => {
      this.#backends = undefined; // The store was unavailable. The next call retries.
      throw error;
    });
    return this.#backends;
  }

  async #open(): Promise<Backends> {
    const { views } = this.#context;
    const [services, slices] = [await views.of(backendsView), await views.of(reachableView)];
    services.onChange(({ key }) => this.#changed(key));
    slices.onChange(({ before, after }) => this.#changed((after ?? before)?.service ?? ''));
    return { services, slices };
  }

  #changed(service: ObjectKey): void {
    for (const { api } of this.#registered.by('service', service))
      if (api) this.#context.enqueue(`${api.version}.${api.group}`);
  }
}
