/** The sources of custom and external metrics in a cluster without an adapter. Missing data is an error, never zero. */
import type { IMetricIdentifier, IMetricSpec, IObjectMetricSource } from '../../../../schemas/api/autoscaling-v2.js';
import type { Bus } from '../../../../bus/bus.js';
import { INGRESS_PROXY_CONDITION } from '../../../../networking/proxy/node-condition.js';
import type { KindCatalog } from '../../../../runtime/kinds/kind-catalog.js';
import type { CallDestination } from '../../../../runtime/services/destination-call.js';
import { askNode, forEachNode } from './ask-node.js';
import type { ResourceCaches } from '../../../../runtime/views/resource-cache.js';
import type { Views } from '../../../../runtime/views/view.js';
import { StatusError } from '../../../../schemas/errors.js';
import type { PodMetricValue, RequestRate } from '../../../../schemas/messages/custom-metrics.js';
import { type SelectorInput, selectorText } from '../../../../schemas/meta/label-selector.js';
import { PROMETHEUS_METRIC_TYPE, type PrometheusMetric } from '../../../../schemas/monitoring/prometheus-metric.js';
import { nodesView } from '../../node-view.js';
import type { MeteredPod } from '../metered-pod.js';
import { fillQuery, readQueryResponse } from './promql.js';

export interface BuiltInMetricsDependencies {
  readonly bus: Pick<Bus, 'ask'>;
  readonly caches: ResourceCaches;
  readonly kinds: Pick<KindCatalog, 'byType'>;
  /** Without a URL or a Secret, it calls the Prometheus that Troupe manages. */
  readonly callPrometheus: CallDestination;
}

export interface MetricTarget {
  readonly namespace: string;
  readonly pods: readonly MeteredPod[];
  readonly views: Views;
}

type Values = { readonly name: string; readonly milli: number }[];

/** Longer than an agent takes for two scrapes. */
const NODE_BUDGET_MS = 12_000;
const QUERY_MS = 10_000;
const MESSAGE_LENGTH_MAX = 300;
const ROUTE_KINDS = ['Ingress', 'HTTPRoute', 'GRPCRoute'];
const REQUEST_RATE = /^requests[-_]per[-_]second$/;

const selectorOf = ({ selector }: IMetricIdentifier) => selector as SelectorInput | undefined;

function toMilli(value: unknown): number {
  const milli = typeof value === 'number' ? Math.round(value * 1_000) : Number.NaN;
  if (!Number.isSafeInteger(milli) || milli < 0)
    throw new Error(`the value ${String(value)} is negative or out of range`);
  return milli;
}

const nodeFailure = (node: string, error: unknown): string =>
  error instanceof StatusError && error.code === 400
    ? `the agent of node ${node} is too old; upgrade it`
    : `node ${node} did not respond`;

/** Throws an Error that says why there is no value. */
export function readBuiltInMetric(
  deps: BuiltInMetricsDependencies,
  { pods, object, external }: IMetricSpec,
  target: MetricTarget,
): Promise<Values> {
  if (pods) return podValues(deps, pods.metric, target.pods);
  return object ? requestRate(deps, object, target) : prometheusValues(deps, external!.metric, target.namespace);
}

/** Pods without a value are left out, so that the autoscaler treats them as missing and scales cautiously. */
async function podValues(
  { bus }: BuiltInMetricsDependencies,
  metric: IMetricIdentifier,
  pods: readonly MeteredPod[],
): Promise<Values> {
  const running = pods.filter(({ phase, isTerminating }) => phase === 'Running' && !isTerminating);
  const byNode = Map.groupBy(running, ({ nodeName }) => nodeName);
  const values: Values = [];
  const errors: string[] = [];
  await forEachNode([...byNode.keys()], async (node) => {
    const own = byNode.get(node)!;
    const request = { podUids: own.map(({ uid }) => uid), metric: metric.name, selector: selectorOf(metric) };
    const reply = await askNode(bus, node, 'podMetric', request, NODE_BUDGET_MS).catch(
      (error: unknown) => void errors.push(nodeFailure(node, error)),
    );
    for (const { uid, name } of own) {
      const found = Array.isArray(reply) ? (reply as PodMetricValue[]).find((value) => value?.uid === uid) : undefined;
      try {
        if (found && 'error' in found) throw new Error(String(found.error).slice(0, MESSAGE_LENGTH_MAX));
        if (found) values.push({ name, milli: toMilli(found.value) });
      } catch (error) {
        errors.push(`pod ${name}: ${(error as Error).message}`);
      }
    }
  });
  if (values.length === 0) throw new Error(errors.sort()[0] ?? 'no pod of the target is running');
  return values;
}

/** A sum that lacks a node would be too low, so every ready node with an ingress proxy must answer. */
async function requestRate(
  { bus }: BuiltInMetricsDependencies,
  { describedObject: { kind, name }, metric }: IObjectMetricSource,
  { namespace, views }: MetricTarget,
): Promise<Values> {
  if (!ROUTE_KINDS.includes(kind) || !REQUEST_RATE.test(metric.name))
    throw new Error('the only built-in Object metric is requests-per-second of an Ingress, HTTPRoute or GRPCRoute');
  if (metric.selector && selectorText(selectorOf(metric)) !== '')
    throw new Error(`${metric.name} has no labels to select`);
  const serving = [...(await views.of(nodesView)).all()]
    .filter(([, { conditions }]) => conditions['Ready'] === 'True' && conditions[INGRESS_PROXY_CONDITION] === 'True')
    .map(([node]) => node);
  const rates: number[] = [];
  await forEachNode(serving, async (node) => {
    const reply = await askNode(
      bus,
      node,
      'requestRate',
      { source: `${kind}/${namespace}/${name}` },
      NODE_BUDGET_MS,
    ).catch((error: unknown) => {
      throw new Error(nodeFailure(node, error));
    });
    const { perSecond } = reply as RequestRate;
    if (typeof perSecond === 'number') rates.push(toMilli(perSecond));
  });
  if (rates.length === 0) throw new Error(`no node's ingress proxy serves the ${kind} ${name}`);
  return [{ name, milli: rates.reduce((sum, milli) => sum + milli, 0) }];
}

async function prometheusValues(
  { caches, kinds, callPrometheus }: BuiltInMetricsDependencies,
  metric: IMetricIdentifier,
  namespace: string,
): Promise<Values> {
  // An object's name cannot contain the underscores that metric names usually have.
  const name = metric.name.replaceAll('_', '-');
  const cache = kinds.byType(PROMETHEUS_METRIC_TYPE) && (await caches.of(PROMETHEUS_METRIC_TYPE));
  const { spec } = (cache?.get(name)?.object ?? {}) as Partial<PrometheusMetric>;
  if (!spec || spec.namespaces?.includes(namespace) === false)
    throw new Error(`no PrometheusMetric ${name} exists for this namespace`);
  const body = new URLSearchParams({ query: fillQuery(spec.query, namespace, selectorOf(metric)) }).toString();
  const request = {
    path: '/api/v1/query',
    contentType: 'application/x-www-form-urlencoded',
    body,
    timeoutMs: QUERY_MS,
  };
  const response = await callPrometheus(spec, request);
  return readQueryResponse(response.status, response.body).map((value) => ({ name: '', milli: toMilli(value) }));
}
