/** GET /troupe/v1/node-sums. It counts the pods that the user may list, and describes nodes if they may be listed. */
import type { ResourceCache } from '../../../runtime/views/resource-cache.js';
import type { NodeSum, NodeSums, NodeSumsChange } from '../../../schemas/windows/node-sums.js';
import type { Health } from '../../../schemas/windows/row-health.js';
import type { QueryScope } from '../../../schemas/windows/window.js';
import { isImpersonating } from '../../../gateway/access/impersonation/impersonation-headers.js';
import type { ApiResponse } from '../../../gateway/api-request.js';
import type { QueryCall } from '../../../gateway/node-queries/query-call.js';
import { Selection } from '../../../gateway/selection.js';
import { authorizeScope, decideList } from './list-scope.js';
import { type LiveValue, serveLive } from './live-response.js';
import { loadRowSource } from './read-window.js';
import type { Row } from './row.js';
import { type RowSource, rowViewsOf } from './row-views.js';
import { isPausePoint, type Sliced } from '../../../runtime/process/slicer.js';
import { checkParameters } from './window-options.js';

interface Access {
  readonly scope: QueryScope;
  readonly mayListNodes: boolean;
}

interface Sum extends NodeSum {
  pods: number;
  readonly requests: { cpuMillis: number; memoryBytes: number };
  readonly health: Partial<Record<Health, number>>;
}

/** Streams that have the same rows share one pass over them. */
const sumsByRows = new WeakMap<readonly Row[], Promise<Map<string, Sum>>>();

export function readNodeSums(call: QueryCall): Promise<ApiResponse> {
  return serveLive(call, { authorize, prepare: (access) => prepare(call, access) });
}

async function authorize(call: QueryCall): Promise<Access> {
  const scope = await authorizeScope(call, true);
  // Constrained impersonation has only checked that the request may list pods.
  if (isImpersonating(call.request)) return { scope, mayListNodes: false };
  const question = { ...call.attributes, resource: 'nodes', namespace: undefined };
  return { scope, mayListNodes: (await decideList(call.deps, question)).decision.allowed };
}

async function prepare({ deps, query, attributes }: QueryCall, { scope, mayListNodes }: Access): Promise<LiveValue> {
  checkParameters(query, ['namespace', 'namespaces', 'label']);
  const load = (type: string) => loadRowSource(deps, deps.catalog.byType(type)!);
  const [pods, nodes] = await Promise.all([load('pods'), mayListNodes ? load('nodes') : undefined]);
  const [views, labels] = [rowViewsOf(deps), query.all('label')];
  const open: LiveValue['open'] = (onChange, closed) => {
    const openAll = (source: RowSource, namespaces?: readonly string[]) => {
      const selection = new Selection(source.definition, {
        namespace: undefined,
        labelSelector: '',
        fieldSelector: '',
      });
      return views.open(
        source,
        { selection, search: '', statuses: [], sortBy: '', namespaces },
        { user: attributes.user.name, onChange, closed },
      );
    };
    const [podView, nodeView] = [openAll(pods, scope.namespaces), nodes && openAll(nodes)];
    const sent = new Map<string, string>();
    let hasStarted = false;
    return async (): Promise<NodeSums | NodeSumsChange | undefined> => {
      const [podRows, nodeRows] = await Promise.all([podView.refresh(), nodeView?.refresh()]);
      if (!sumsByRows.has(podRows.rows)) sumsByRows.set(podRows.rows, views.slicer.run(sumPods(podRows.rows)));
      const sums = new Map(await sumsByRows.get(podRows.rows));
      if (nodes && nodeRows) await views.slicer.run(addNodes(sums, nodeRows.rows, nodes.cache, labels), closed);
      const change = await views.slicer.run(findChanges(sums, sent), closed);
      if (hasStarted) return change.nodes.length + change.removed.length > 0 ? change : undefined;
      hasStarted = true;
      return { kind: 'NodeSums', scope, nodes: change.nodes };
    };
  };
  return { caches: nodes ? [pods.cache, nodes.cache] : [pods.cache], open };
}

function sumOf(sums: Map<string, Sum>, name: string): Sum {
  let sum = sums.get(name);
  if (!sum) {
    sum = { name, node: undefined, pods: 0, requests: { cpuMillis: 0, memoryBytes: 0 }, health: {} };
    sums.set(name, sum);
  }
  return sum;
}

function* sumPods(pods: readonly Row[]): Sliced<Map<string, Sum>> {
  const sums = new Map<string, Sum>();
  for (let i = 0; i < pods.length; i++) {
    const { node = '', amounts, health } = pods[i]!;
    if (amounts) {
      const sum = sumOf(sums, node);
      sum.health[health] = (sum.health[health] ?? 0) + 1;
      sum.pods++;
      sum.requests.cpuMillis += amounts.cpuMillis;
      sum.requests.memoryBytes += amounts.memoryBytes;
    }
    if (isPausePoint(i)) yield;
  }
  return sums;
}

function* addNodes(
  sums: Map<string, Sum>,
  nodes: readonly Row[],
  cache: ResourceCache,
  wanted: string[],
): Sliced<void> {
  for (const { key, status, health, amounts } of nodes) {
    const labels = Object.entries(cache.get(key)?.labels ?? {}).filter(([name]) => wanted.includes(name));
    const allocatable = { pods: 0, ...amounts! };
    sums.set(key, { ...sumOf(sums, key), node: { status, health, allocatable, labels: Object.fromEntries(labels) } });
    yield;
  }
}

/** Updates `sent`, which has the JSON of each sum that the client knows. */
function* findChanges(sums: ReadonlyMap<string, Sum>, sent: Map<string, string>): Sliced<NodeSumsChange> {
  const nodes: NodeSum[] = [];
  for (const [name, sum] of sums) {
    const text = JSON.stringify(sum);
    if (sent.get(name) !== text) nodes.push(sum);
    sent.set(name, text);
    yield;
  }
  const removed = [...sent.keys()].filter((name) => !sums.has(name));
  for (const name of removed) sent.delete(name);
  return { kind: 'NodeSumsChange', nodes, removed };
}
