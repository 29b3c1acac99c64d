/** Builds requests for the custom and external metrics APIs (https://github.com/kubernetes/metrics). Pure. */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { IMetricIdentifier, IMetricSpec } from '../../../schemas/api/autoscaling-v2.js';
import { selectorText } from '../../../schemas/meta/label-selector.js';

export interface MetricQuery {
  /** Selects custom.metrics.k8s.io or external.metrics.k8s.io. */
  readonly api: 'custom' | 'external';
  /** Path and query, relative to the API version. */
  readonly path: string;
  /** The resource as Kubernetes clients name it in generic errors, such as `pods.custom.metrics.k8s.io *`. */
  readonly subject: string;
}

/** The target whose metrics are requested. */
export interface QueryTarget {
  readonly namespace: string;
  /** The label selector of the target's pods, as text. */
  readonly podSelector: string;
  /** Maps a kind to its resource name in URLs, such as `ingresses.networking.k8s.io`. Throws if it is unknown. */
  readonly resourceOf: (apiVersion: string, kind: string) => string;
}

/** Implements `resourceOf`. */
export function resourceOfKind(kinds: KindCatalog, apiVersion: string, kind: string): string {
  const group = apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
  const definition = kinds.byGroupAndKind(group, kind);
  if (definition) return group ? `${definition.plural}.${group}` : definition.plural;
  const reason = `no matches for kind ${JSON.stringify(kind)} in group ${JSON.stringify(group)}`;
  throw new Error(`unable to map kind ${group ? `${kind}.${group}` : kind} to resource: ${reason}`);
}

/** `segments` begins with the namespace. */
function buildQuery(
  api: MetricQuery['api'],
  segments: readonly string[],
  query: Readonly<Record<string, string>>,
): MetricQuery {
  const queryString = new URLSearchParams(Object.entries(query).filter(([, value]) => value !== '')).toString();
  const path = `/namespaces/${segments.map(encodeURIComponent).join('/')}${queryString && `?${queryString}`}`;
  const [, resource, name] = segments;
  return { api, path, subject: `${resource}.${api}.metrics.k8s.io${name === undefined ? '' : ` ${name}`}` };
}

const selectorOf = ({ selector }: IMetricIdentifier): string => selectorText(selector as never);

/** Undefined for a metric that needs no adapter. Throws what `resourceOf` throws. */
export function buildMetricQuery(
  { pods, object, external }: IMetricSpec,
  { namespace, podSelector, resourceOf }: QueryTarget,
): MetricQuery | undefined {
  if (external) {
    const { metric } = external;
    return buildQuery('external', [namespace, metric.name], { labelSelector: selectorOf(metric) });
  }
  if (pods) {
    const { metric } = pods;
    const query = { labelSelector: podSelector, metricLabelSelector: selectorOf(metric) };
    return buildQuery('custom', [namespace, 'pods', '*', metric.name], query);
  }
  if (!object) return undefined;
  const { metric, describedObject } = object;
  const { apiVersion = '', kind, name } = describedObject;
  const isNamespace = kind === 'Namespace' && !apiVersion.includes('/');
  const described = isNamespace ? ['metrics'] : [resourceOf(apiVersion, kind), name];
  return buildQuery('custom', [namespace, ...described, metric.name], { metricLabelSelector: selectorOf(metric) });
}
