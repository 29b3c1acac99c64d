/** GET /troupe/v1/history/pods and /troupe/v1/history/nodes, which need the permissions of `kubectl top`. */
import { BadRequestError } from '../../../../schemas/errors.js';
import {
  history,
  type HistoryItem,
  type HistoryRequest,
  type UsageRecord,
} from '../../../../schemas/messages/history.js';
import { compileLabelSelector } from '../../../../schemas/meta/label-selector.js';
import { formatTime } from '../../../../schemas/meta/time.js';
import type { UsageHistory, UsageHistoryList } from '../../../../schemas/monitoring/usage-history.js';
import type { ApiResponse } from '../../../../gateway/api-request.js';
import { authorizePods, authorizeWhole } from '../../../../gateway/node-queries/pod-scope.js';
import { nodesOf, querierOf, type QueryCall } from '../../../../gateway/node-queries/query-call.js';
import { jsonResponse } from '../../../../gateway/respond.js';
import { itemOf } from './history-items.js';
import { historyOptionsOf } from './history-options.js';

const TIMEOUT_MS = 20_000;

export async function readPodHistory(call: QueryCall): Promise<ApiResponse> {
  const options = historyOptionsOf(call.query, call.deps.clock.now());
  const scope = await authorizePods(call, options.pods);
  return collect(call, await nodesOf(call), { ...options, scope });
}

export async function readNodeHistory(call: QueryCall): Promise<ApiResponse> {
  await authorizeWhole(call);
  const options = historyOptionsOf(call.query, call.deps.clock.now());
  if (options.pods.length > 0 || options.withContainers || call.query.get('namespace'))
    throw new BadRequestError('the parameters namespace, pod and containers apply only to pods');
  const [names, nodes] = [await nodesOf(call), await call.deps.caches.of('nodes')];
  const matches = compileLabelSelector(options.labelSelector);
  return collect(
    call,
    names.filter((name) => matches(nodes.get(name)?.labels)),
    options,
  );
}

const sizeOf = ({ points, containers, restarts }: UsageRecord): number =>
  containers.reduce(
    (sum, container) => sum + container.points.length,
    history.pointsPerRecord + points.length + restarts.length,
  );

const keyOfItem = ({ namespace, pod, node, points }: UsageHistory): string =>
  `${namespace} ${pod ?? node} ${points[0]?.time}`;

async function collect(call: QueryCall, nodes: readonly string[], request: HistoryRequest): Promise<ApiResponse> {
  const items: UsageHistory[] = [];
  let size = 0;
  let truncated = false;
  const receive = (node: string, received: readonly HistoryItem[]) => {
    for (const item of received) {
      if ('truncated' in item || (size += sizeOf(item)) > history.pointsMax) truncated = true;
      else items.push(itemOf(node, item, request.withContainers));
    }
  };
  const failures = await querierOf(call).queryAll(
    nodes,
    { name: 'history', request: () => request, receive },
    TIMEOUT_MS,
  );
  items.sort((a, b) => (keyOfItem(a) < keyOfItem(b) ? -1 : 1));
  const [since, until] = [formatTime(request.sinceSeconds * 1_000), formatTime(request.untilSeconds * 1_000)];
  return jsonResponse(200, {
    since,
    until,
    stepSeconds: request.stepSeconds,
    items,
    truncated,
    failures,
  } satisfies UsageHistoryList);
}
