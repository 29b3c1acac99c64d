/** GET /troupe/v1/logs: searches and follows the logs on all nodes. The response has one JSON object per line. */
import { logTimeOf } from '../../../schemas/logs/log-run.js';
import type { LogQuery, SearchItem } from '../../../schemas/logs/log-search.js';
import type { PodScope } from '../../../schemas/messages/node-queries.js';
import type { ApiResponse, ResponseSink } from '../../../gateway/api-request.js';
import { authorizePods, authorizeWhole } from '../../../gateway/node-queries/pod-scope.js';
import { nodesOf, type QueryCall, querierOf } from '../../../gateway/node-queries/query-call.js';
import type { GatewayDependencies } from '../../../gateway/resource-call.js';
import { withWarnings } from '../../../gateway/warnings.js';
import { LogFollower } from './follow-logs.js';
import { searchOptionsOf } from './search-options.js';
import { searchPast } from './search-past.js';
import { SearchSlots } from '../../../gateway/node-queries/search-slots.js';
import { findMembers, skippedMemberWarnings } from './member-querier.js';
import { memberSearch } from './member-search.js';

/** A search of the past may hold tens of megabytes, and following holds only streams. */
const createSlots = () => ({ searching: new SearchSlots(32, 8), following: new SearchSlots(256, 32) });
const slotsByGateway = new WeakMap<GatewayDependencies, ReturnType<typeof createSlots>>();
/** How long after the deadline a client that does not read keeps its results. */
const SEND_MS_MAX = 300_000;
/** Load balancers close connections that are silent for a minute. */
const KEEP_ALIVE_MS = 25_000;
const EMPTY_LINE = Buffer.from('\n');

const HEADERS = { 'content-type': 'application/x-ndjson', 'x-content-type-options': 'nosniff' };

export async function searchLogs(call: QueryCall): Promise<ApiResponse> {
  const { deps, request, attributes } = call;
  const scope = await authorize(call);
  const { selection, tail, follow, resumeAt, timeoutMs } = searchOptionsOf(
    request.target,
    call.query,
    deps.clock.now(),
  );
  const query: LogQuery = { ...selection, scope, tail, timeoutMs, follow: follow ? 'history' : undefined };
  const members = await findMembers(call);
  const [querier, nodes] = [querierOf(call), members?.names ?? (await nodesOf(call))];
  const pods = follow && !members && query.source === 'container' ? await deps.caches.of('pods') : undefined;
  const slots = slotsByGateway.get(deps) ?? createSlots();
  slotsByGateway.set(deps, slots);
  const kinds = follow ? [slots.searching, slots.following] : [slots.searching];
  for (const kind of kinds) kind.check(attributes.user);

  const run = async (sink: ResponseSink) => {
    const closed = new AbortController();
    const timer = deps.clock.after(timeoutMs + SEND_MS_MAX, () => sink.abort());
    closed.signal.addEventListener('abort', () => timer.cancel());
    // Slots are taken only now, because a response is not run if its client has left.
    const take = (kind: SearchSlots) => {
      const free = kind.take(attributes.user);
      closed.signal.addEventListener('abort', free);
      return free;
    };
    const own = { querier, query, signal: closed.signal, write: writerOf(sink, closed.signal) };
    const search = members ? memberSearch(call, members, own) : own;
    const follower = new LogFollower(search, deps.clock);
    const keepAlive = () => {
      if (closed.signal.aborted) return;
      if (sink.queuedBytes === 0) sink.write(EMPTY_LINE);
      idle = deps.clock.after(KEEP_ALIVE_MS, keepAlive);
    };
    let idle = deps.clock.after(KEEP_ALIVE_MS, keepAlive);
    closed.signal.addEventListener('abort', () => idle.cancel());
    const startTime = logTimeOf(deps.clock.now());
    try {
      const [freeSearching] = kinds.map(take);
      if (pods) follower.watch(pods, call.query.has('node') ? nodes : undefined);
      else if (follow) for (const node of nodes) follower.add(node);
      sink.onClose(() => closed.abort());
      // After a restart, a node may not be back yet, or may still be archiving the lines of the outage.
      const searched = resumeAt ? nodes.filter((node) => !follower.has(node)) : nodes;
      const ends = await searchPast(search, searched);
      freeSearching!();
      if (!follow) return sink.end();
      timer.cancel();
      follower.start((node) => ends.get(node) ?? resumeAt ?? startTime);
    } catch {
      closed.abort();
      sink.abort(); // Without its summary, the response does not look complete.
    }
  };
  // An administrator checks a purge with a pattern. A team is not told the names of other members.
  const warnings = query.pattern !== undefined && !scope.grants ? skippedMemberWarnings(call, members) : [];
  return withWarnings({ status: 200, headers: { ...HEADERS }, run: (sink) => void run(sink) }, warnings);
}

/** A node's own logs need `nodes/log` for each named node, or for all. */
async function authorize(call: QueryCall): Promise<PodScope> {
  const { query, attributes } = call;
  if (attributes.resource === 'pods') return authorizePods(call, query.all('pod'));
  if (attributes.resource === 'events') return authorizePods(call);
  const named = query.all('node').filter((name) => name !== '');
  for (const name of named.length > 0 ? named : [undefined]) await authorizeWhole(call, { name });
  return {};
}

function writerOf(sink: ResponseSink, closed: AbortSignal): (items: readonly SearchItem[]) => Promise<void> {
  let drained: PromiseWithResolvers<void> | undefined;
  closed.addEventListener('abort', () => drained?.resolve());
  return async (items) => {
    if (items.length === 0 || closed.aborted) return;
    if (sink.write(Buffer.from(`${items.map((item) => JSON.stringify(item)).join('\n')}\n`))) return;
    if (!drained) {
      const { resolve } = (drained = Promise.withResolvers());
      sink.onDrain(() => {
        drained = undefined;
        resolve();
      });
    }
    await drained?.promise;
  };
}
