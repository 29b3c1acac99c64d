/** DELETE /troupe/v1/logs: deletes archived logs on all nodes, for example after a secret was logged. */
import { BadRequestError } from '../../../schemas/errors.js';
import type { PurgeResult, RunSelector } from '../../../schemas/logs/log-search.js';
import type { ApiResponse } from '../../../gateway/api-request.js';
import { authorizeWhole } from '../../../gateway/node-queries/pod-scope.js';
import { nodesOf, type QueryCall, querierOf } from '../../../gateway/node-queries/query-call.js';
import { jsonResponse } from '../../../gateway/respond.js';
import { withWarnings } from '../../../gateway/warnings.js';
import { selectorOf, timeoutMsOf } from './search-options.js';
import { describeFailures, findMembers, MemberQuerier, skippedMemberWarnings } from './member-querier.js';

export async function purgeLogs(call: QueryCall): Promise<ApiResponse> {
  const { request, query } = call;
  await authorizeWhole(call);
  const selector = selectorOf(request.target, query, ['allNamespaces']);
  const namespace = query.get('namespace') || undefined;
  if (selector.source === 'events' && (namespace || selector.pods || selector.owner))
    throw new BadRequestError('archived Events can be purged only all at once, for all namespaces');
  if (selector.source !== 'system' && (namespace === undefined) !== (query.boolean('allNamespaces') ?? false))
    throw new BadRequestError('a purge needs either the parameter namespace or allNamespaces=true');
  const empty = ['pod', 'podUid', 'owner', 'labelSelector', 'container', 'attempt', 'node'].find((name) =>
    query.all(name).includes(''),
  );
  if (empty) throw new BadRequestError(`invalid parameter ${empty}: must not be empty`);
  const members = await findMembers(call);
  const nodes = members?.names ?? (await nodesOf(call));
  const count = { runs: 0, lines: 0 };
  const receive = (_node: string, items: readonly Partial<PurgeResult>[]) => {
    for (const { runs, lines, failures: ofMember } of items) {
      count.runs += Number(runs) || 0;
      count.lines += Number(lines) || 0;
      if (ofMember?.length) throw new Error(describeFailures(ofMember));
    }
  };
  const purge = { name: 'purge-logs', request: (): RunSelector => ({ ...selector, scope: { namespace } }), receive };
  const querier = members ? new MemberQuerier(call, members) : querierOf(call);
  const failures = await querier.queryAll(nodes, purge, timeoutMsOf(query));
  const result: PurgeResult = { ...count, nodes: nodes.length, failures };
  return withWarnings(jsonResponse(200, result), skippedMemberWarnings(call, members));
}
