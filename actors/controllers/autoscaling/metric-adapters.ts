/** Queries the custom and external metrics adapters, which are aggregated API servers, or else the built-in sources. */
import type { IMetricSpec } from '../../../schemas/api/autoscaling-v2.js';
import type { RemoteApi } from '../../../runtime/aggregation/remote-api.js';
import type { RemoteApis } from '../../../runtime/aggregation/remote-apis.js';
import type { RemoteServers } from '../../../runtime/aggregation/remote-servers.js';
import { controllerUser } from '../../../runtime/aggregation/remote-user.js';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import { parseJson } from '../../../schemas/encoding/parse-json.js';
import { milliOf } from '../../../schemas/meta/quantity.js';
import { messageOf } from '../write-errors.js';
import type { AdapterResponse } from './adapter-outcome.js';
import type { BuiltInMetricsDependencies, MetricTarget } from './built-in/built-in-metrics.js';
import { type QueryTarget, type MetricQuery, buildMetricQuery, resourceOfKind } from './metric-query.js';

const USER = controllerUser('horizontal-pod-autoscaler');

/** The preferred version first. */
const VERSIONS = {
  custom: ['custom.metrics.k8s.io/v1beta2', 'custom.metrics.k8s.io/v1beta1'],
  external: ['external.metrics.k8s.io/v1beta1'],
} as const;

/** The fields shared by both versions of the custom metrics API and by the external metrics API. */
interface MetricValueList {
  readonly items?: readonly { readonly describedObject?: { readonly name?: string }; readonly value: string }[];
}

export class MetricAdapters {
  constructor(
    private readonly apis: Pick<RemoteApis, 'start' | 'of'>,
    private readonly servers: Pick<RemoteServers, 'request'>,
    private readonly kinds: KindCatalog,
    private readonly builtIn?: BuiltInMetricsDependencies,
  ) {}

  /** Fetches a metric's values. Never rejects: a failure is returned as `reason`. */
  async query(metric: IMetricSpec, target: Omit<QueryTarget, 'resourceOf'> & MetricTarget): Promise<AdapterResponse> {
    const api = metric.external ? 'external' : 'custom';
    try {
      if (this.builtIn && !(await this.#adapterOf(api))) return await queryBuiltIn(this.builtIn, metric, target);
      const resourceOf: QueryTarget['resourceOf'] = (apiVersion, kind) => resourceOfKind(this.kinds, apiVersion, kind);
      const question = buildMetricQuery(metric, { ...target, resourceOf });
      const { items = [] } = question ? await this.#request(question) : {};
      if (metric.object && items.length !== 1)
        throw new Error(`the custom metrics API server returned ${items.length} results when we asked for exactly one`);
      if (items.length === 0) return { reason: `no metrics returned from ${api} metrics API` };
      return items.map(({ describedObject, value }) => ({ name: describedObject?.name ?? '', milli: milliOf(value) }));
    } catch (error) {
      return { reason: `unable to fetch metrics from ${api} metrics API: ${messageOf(error)}` };
    }
  }

  async #request({ api, path, subject }: MetricQuery): Promise<MetricValueList> {
    const adapter = await this.#adapterOf(api);
    if (!adapter && api === 'custom') throw new Error('no custom metrics API (custom.metrics.k8s.io) registered');
    if (!adapter) throw new Error(statusMessage(404, subject));
    const answer = adapter.isAvailable
      ? await this.servers.request(adapter, `/apis/${adapter.apiVersion}${path}`, USER).catch(() => AWAY)
      : AWAY;
    if (answer.status === 200) return parseJson(answer.body).value as MetricValueList;
    throw new Error(messageIn(answer.body) ?? statusMessage(answer.status, subject));
  }

  async #adapterOf(api: MetricQuery['api']): Promise<RemoteApi | undefined> {
    await this.apis.start();
    const known = VERSIONS[api].flatMap((apiVersion) => this.apis.of(apiVersion) ?? []);
    return known.find(({ isAvailable }) => isAvailable) ?? known[0];
  }
}

async function queryBuiltIn(
  deps: BuiltInMetricsDependencies,
  metric: IMetricSpec,
  target: MetricTarget,
): Promise<AdapterResponse> {
  const { readBuiltInMetric } = await import('./built-in/built-in-metrics.js');
  return readBuiltInMetric(deps, metric, target).catch((error: unknown) => ({ reason: messageOf(error) }));
}

/** Stands in for the response of an unavailable adapter. The APIService's condition has the cause. */
const AWAY = { status: 503, body: Buffer.alloc(0) };

/** Returns the message if the body is a Status. */
function messageIn(body: Buffer): string | undefined {
  try {
    return (parseJson(body).value as { message?: string }).message;
  } catch {
    return undefined;
  }
}

/** Returns the message that Kubernetes clients produce for a response that is not a Status. */
function statusMessage(status: number, about: string): string {
  const reason =
    status === 404
      ? 'the server could not find the requested resource'
      : status === 503
        ? 'the server is currently unable to handle the request'
        : `the server responded with the status code ${status} but did not return more information`;
  return `${reason} (get ${about})`;
}
