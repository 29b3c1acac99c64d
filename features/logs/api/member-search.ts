/** Searches a federated namespace: presents each member's results as the reply of one node. */
import type { NamespaceMembers } from '../../../gateway/federation-port.js';
import type { QueryCall } from '../../../gateway/node-queries/query-call.js';
import { stamp } from '../../../gateway/node-queries/stamp-lines.js';
import type { NodeQuery } from '../../../runtime/services/node-querier.js';
import { parseInstant } from '../../../schemas/go/time.js';
import { logTimeOf } from '../../../schemas/logs/log-run.js';
import type { FoundGap, FoundLine, LogQuery, NodeSearchItem, SearchItem } from '../../../schemas/logs/log-search.js';
import type { NodeFailure } from '../../../schemas/messages/node-queries.js';
import { describeFailures, MemberQuerier } from './member-querier.js';
import type { Search } from './search-past.js';

/** Bound what is kept of a member's failures. */
const FAILURES_MAX = 1_000;
const TEXT_LENGTH_MAX = 300;

export function memberSearch<S extends Search>(call: QueryCall, members: NamespaceMembers, search: S): S {
  const { namespace, grants } = search.query.scope;
  // A RoleBinding gives no access to an earlier namespace of this name, and the member's has outlived it.
  const earliest = grants ? logTimeOf(members.createdMs) : '';
  // The member knows nothing of the user's permissions at the hub.
  const isPermitted = (item: FoundLine | FoundGap) =>
    item.namespace === namespace &&
    (item.kind === 'Gap' ? item.until : item.time) >= earliest &&
    (grants?.some(({ pods }) => pods?.includes(item.pod) ?? true) ?? true);
  return {
    ...search,
    query: startingAt(earliest, search.query),
    querier: new SearchQuerier(call, members, search.write),
    stamp: (cluster, items) =>
      items
        .flatMap((item) => stamp(String((item as FoundLine).node), [item]))
        .filter(isPermitted)
        .map((item) => ({ ...item, cluster })),
  };
}

/** Members reject a search that ends before it starts, so such a query stays as it is. */
function startingAt(earliest: string, query: LogQuery): LogQuery {
  const { since = '', until } = query;
  return since >= earliest || (until !== undefined && until <= earliest) ? query : { ...query, since: earliest };
}

class SearchQuerier extends MemberQuerier {
  constructor(
    call: QueryCall,
    members: NamespaceMembers,
    private readonly write: Search['write'],
  ) {
    super(call, members);
  }

  override async query<Item>(member: string, query: NodeQuery<Item>): Promise<NodeFailure | undefined> {
    const isLive = (query.request(member) as LogQuery).follow === 'live';
    const startTime = logTimeOf(this.call.deps.clock.now());
    const failures: NodeFailure[] = [];
    const failed = (message: string): NodeFailure => ({ node: member, cluster: member, reason: 'Error', message });
    let [newest, isComplete] = ['', false];
    const receive = async (_: string, items: readonly SearchItem[]) => {
      const found: NodeSearchItem[] = [];
      for (const item of items) {
        if (item.kind === 'Line' && item.time > newest) newest = item.time;
        if (item.kind === 'Summary') {
          isComplete = !isLive;
          found.push({ kind: 'End', time: timeAfter(newest) ?? startTime, isTruncated: Boolean(item.isTruncated) });
        } else if (item.kind !== 'NodeFailure') found.push(item);
        else if (failures.length < FAILURES_MAX) failures.push({ ...failed(cut(item.message)), node: cut(item.node) });
      }
      await query.receive(member, found as Item[]);
      if (isLive && failures.length > 0)
        await this.write([{ kind: 'NodeFailure', ...failed(describeFailures(failures.splice(0))) }]);
    };
    const failure = await super.query(member, { ...query, receive });
    if (failure) return failure;
    if (!isComplete) return failed('the member closed the connection');
    return failures.length > 0 ? failed(describeFailures(failures)) : undefined;
  }
}

const cut = (text: unknown): string => String(text).slice(0, TEXT_LENGTH_MAX);

/** Following continues one nanosecond after the newest line, whatever the member's clock. */
function timeAfter(time: string): string | undefined {
  const instant = parseInstant(time);
  if (typeof instant === 'string') return undefined;
  const nanos = (instant.nanos + 1) % 1e9;
  const seconds = instant.seconds + Number(nanos === 0);
  return `${logTimeOf(seconds * 1_000).slice(0, 20)}${String(nanos).padStart(9, '0')}Z`;
}
