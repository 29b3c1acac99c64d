/** Sends a query to the log API of members, each of which takes the place of one node. Members are not trusted. */
import type { Readable } from 'node:stream';
import type { NamespaceMembers } from '../../../gateway/federation-port.js';
import { UnknownPathError } from '../../../gateway/http-errors.js';
import type { QueryCall } from '../../../gateway/node-queries/query-call.js';
import { NodeQuerier, type NodeQuery, type QueryReply } from '../../../runtime/services/node-querier.js';
import { BadRequestError } from '../../../schemas/errors.js';
import type { LogQuery } from '../../../schemas/logs/log-search.js';
import type { NodeFailure } from '../../../schemas/messages/node-queries.js';
import { timeoutMsOf } from './search-options.js';

/** A member gives up on its nodes first, so that the lines of the others arrive in time. */
const TIMEOUT_SHARE = 0.8;
/** Keeps a warning on one line. */
const NAMES_MAX = 10;

/** Undefined unless the call is for the containers of a federated namespace. Call it after authorization. */
export async function findMembers({ deps, query, attributes }: QueryCall): Promise<NamespaceMembers | undefined> {
  const namespace = query.get('namespace');
  if (!namespace || (query.get('source') || 'container') !== 'container') return undefined;
  const members = await deps.federation?.membersOf(namespace, attributes.user);
  const nodes = query.all('node').filter(Boolean);
  if (!members || nodes.length === 0) return members;
  const names = nodes.map((node) => /^([^/]+)(?:\/[^/]+)?$/.exec(node)?.[1] ?? '');
  if (names.every((name) => members.names.includes(name))) return { ...members, names: [...new Set(names)] };
  throw new BadRequestError(
    `invalid parameter node: must be MEMBER or MEMBER/NODE, of a member that has the namespace ${namespace}`,
  );
}

/** Names the members that a query leaves out. A namespace of this name there may be their own, so it is not sent. */
export function skippedMemberWarnings(
  { query }: Pick<QueryCall, 'query'>,
  members: NamespaceMembers | undefined,
): string[] {
  if (!members?.others.length || query.all('node').some(Boolean)) return [];
  const { others } = members;
  const rest = others.length > NAMES_MAX ? ` and ${others.length - NAMES_MAX} more` : '';
  const list = others.toSorted().slice(0, NAMES_MAX).join(', ') + rest;
  return [
    `skipped the members that the namespace ${query.get('namespace')} does not use now: ${list}; if it used one earlier, its logs are still there, so repeat the command with that member's kubeconfig`,
  ];
}

/** Describes the failures that a member reports of its nodes. */
export const describeFailures = ([first, ...more]: readonly NodeFailure[]): string =>
  `node ${first?.node}${more.length > 0 ? ` and ${more.length} more` : ''}: ${first?.message}`;

export class MemberQuerier extends NodeQuerier {
  constructor(
    protected readonly call: QueryCall,
    private readonly members: NamespaceMembers,
  ) {
    if (!call.deps.nodeStreams) throw new UnknownPathError();
    super(call.deps.nodeStreams, call.deps.clock);
  }

  override async query<Item>(member: string, query: NodeQuery<Item>): Promise<NodeFailure | undefined> {
    const failure = await super.query(member, query);
    return failure && { ...failure, cluster: member, message: failure.message.replace(/^the node /, 'the member ') };
  }

  protected override async open<Item>(member: string, query: NodeQuery<Item>): Promise<QueryReply> {
    const method = query.name === 'purge-logs' ? 'DELETE' : 'GET';
    const target = `/troupe/v1/logs?${this.#parametersOf(member, query.request(member) as LogQuery, method === 'GET')}`;
    const { status, body } = await this.members.request(member, { method, target, signal: query.signal });
    if (status === 200)
      return { frames: framesOf(body), closed: Promise.resolve(undefined), close: () => void body.destroy() };
    body.destroy();
    if (status === 403) throw new Error('the member denies this user the request');
    if (status === 404) throw new Error('the member has no such node, or no log search: use kubectl logs');
    throw new Error(`the member responded with status ${status}`);
  }

  #parametersOf(member: string, query: LogQuery, isSearch: boolean): string {
    const { scope, owner, podUid, labelSelector, container, attempt, pattern, stream } = query;
    const nodes = this.call.query.all('node');
    const own = nodes.includes(member) ? [] : nodes.filter((node) => node.startsWith(`${member}/`));
    const parameters = {
      namespace: scope.namespace,
      pod: scope.grants?.[0]?.pods ?? query.pods,
      owner: owner && `${owner.kind}/${owner.name}`,
      node: own.map((node) => node.slice(member.length + 1)),
      podUid,
      labelSelector,
      container,
      attempt,
      pattern,
      stream,
      sinceTime: query.since,
      untilTime: query.until,
      tail: isSearch ? (query.tail ?? -1) : undefined,
      follow: query.follow === 'live' || undefined,
      timeoutSeconds: Math.max(1, Math.floor((TIMEOUT_SHARE * timeoutMsOf(this.call.query)) / 1_000)),
    };
    return Object.entries(parameters)
      .flatMap(([name, values]) => [values ?? []].flat().map((value) => `${name}=${encodeURIComponent(value)}`))
      .join('&');
  }
}

/** The result of a purge need not end in a newline. */
async function* framesOf(body: Readable): QueryReply['frames'] {
  for await (const data of body) yield { data };
  yield { data: Buffer.from('\n') };
}
