/** Get and list for node and pod metrics. Usage is not cached here, but requested from the node links. */
import { NotFoundError, ServiceUnavailableError } from '../../schemas/errors.js';
import { nodeMetricsOf, podMetricsOf } from '../../schemas/kinds/autoscaling/resource-metrics.js';
import type { NodeUsage } from '../../schemas/messages/node-usage.js';
import { apiVersionOf } from '../../schemas/meta/group-version.js';
import { isTerminalPhase } from '../../schemas/meta/pod-phase.js';
import { type KubeObject, keyOf } from '../../schemas/meta/object.js';
import type { CacheEntry } from '../../runtime/views/resource-cache.js';
import type { ApiResponse } from '../api-request.js';
import { encodeResponse } from '../encode.js';
import { listResponse } from '../lists/list-response.js';
import { negotiate } from '../negotiation.js';
import { aboutCall, type ResourceCall } from '../resource-call.js';
import { OBJECT_SHAPES, shapeEntry } from './get.js';
import { LIST_SHAPES } from './list.js';
import { listOptionsOf } from '../lists/list-options.js';
import { unstoredEntry } from './unstored-entry.js';

/** How to collect the metrics of one resource type. */
interface Measured {
  readonly type: 'nodes' | 'pods';
  /** Returns the node to query, or undefined if there is nothing to measure. */
  nodeOf(entry: CacheEntry): string | undefined;
  metricsOf(entry: CacheEntry, usage: NodeUsage): KubeObject | undefined;
}

const NODES: Measured = { type: 'nodes', nodeOf: ({ name }) => name, metricsOf: nodeMetricsOf };

const PODS: Measured = {
  type: 'pods',
  nodeOf: ({ fields }) =>
    isTerminalPhase(fields?.['status.phase']) ? undefined : fields?.['spec.nodeName'] || undefined,
  metricsOf(entry, { pods }) {
    const usage = pods.find(({ uid }) => uid === entry.uid);
    return usage && podMetricsOf(entry, usage);
  },
};

/** Replaces each entry with its metrics, and omits those that have none. */
async function withMetrics(
  { deps, definition }: ResourceCall,
  what: Measured,
  entries: readonly CacheEntry[],
): Promise<CacheEntry[]> {
  if (!deps.usage)
    throw new ServiceUnavailableError('resource metrics are not available: this server has no connection to nodes');
  const nodes = entries.map((entry) => what.nodeOf(entry)).filter((node) => node !== undefined);
  const usages = await deps.usage.readAll(nodes);
  return entries.flatMap((entry) => {
    const usage = usages.get(what.nodeOf(entry) ?? '');
    const object = usage && what.metricsOf(entry, usage);
    return object ? [unstoredEntry({ ...object, apiVersion: apiVersionOf(definition) })] : [];
  });
}

async function entriesOf({ deps }: ResourceCall, { type }: Measured) {
  const cache = deps.caches.loaded(type) ?? (await deps.caches.of(type));
  await cache.fresh();
  return cache;
}

const getOf =
  (what: Measured) =>
  async (call: ResourceCall): Promise<ApiResponse> => {
    const negotiated = negotiate(call.request, call.query.get('pretty'), OBJECT_SHAPES);
    const { namespace, name = '' } = call.path;
    const found = (await entriesOf(call, what)).get(keyOf(namespace, name));
    const [entry] = found ? await withMetrics(call, what, [found]) : [];
    if (!entry) throw new NotFoundError(aboutCall(call));
    return encodeResponse(200, shapeEntry(call, entry, negotiated), negotiated);
  };

const listOf =
  (what: Measured) =>
  async (call: ResourceCall): Promise<ApiResponse> => {
    const negotiated = negotiate(call.request, call.query.get('pretty'), LIST_SHAPES);
    const { selection } = listOptionsOf(call);
    const listed = (await entriesOf(call, what)).list(selection.namespace);
    const entries = await withMetrics(
      call,
      what,
      listed.filter((entry) => selection.matches(entry)),
    );
    return listResponse(call, entries, '{}', negotiated);
  };

export const nodeMetricsVerbs = { get: getOf(NODES), list: listOf(NODES) };
export const podMetricsVerbs = { get: getOf(PODS), list: listOf(PODS) };
