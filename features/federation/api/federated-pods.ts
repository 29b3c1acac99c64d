/** Serves the pods of a federated namespace from its members. The user needs permission at the hub and in the member. */
import type { Duplex } from 'node:stream';
import { NotFoundError, StatusError } from '../../../schemas/errors.js';
import { HUB_NAMESPACE_ANNOTATION } from '../../../schemas/federation/work.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { verbName } from '../../../gateway/access/verb-name.js';
import type { ApiResponse } from '../../../gateway/api-request.js';
import { encodeResponse } from '../../../gateway/encode.js';
import { type Negotiated, negotiate } from '../../../gateway/negotiation.js';
import type { ResourceCall } from '../../../gateway/resource-call.js';
import { selectedName } from '../../../gateway/selection.js';
import type { Action } from '../../../gateway/verbs/verb-of.js';
import type { HubDependencies } from './federation-routes.js';
import type { MemberProxy } from './member-proxy.js';
import { isPodCreation, markedRequest, memberForNewPod } from './new-pod.js';
import { type MemberAnswer, queryMembers } from './query-members.js';

const SHAPES = { table: 'Table', partial: 'PartialObjectMetadata', partialList: 'PartialObjectMetadataList' };
const CLUSTER_COLUMN = { name: 'Cluster', type: 'string', format: '', description: 'The member.', priority: 0 };

function acceptOf({ shape, metaVersion }: Negotiated): string {
  const version = metaVersion.split('/')[1];
  return shape === 'object' ? 'application/json' : `application/json;as=${SHAPES[shape]};g=meta.k8s.io;v=${version}`;
}

function mergeTables(answers: readonly MemberAnswer[]): object {
  const columns = answers[0]!.body.columnDefinitions ?? [];
  const rows = answers.flatMap(({ member, body }) =>
    (body.rows ?? []).map((row) => ({ ...row, cells: [...columns.map((_, index) => row.cells[index] ?? ''), member] })),
  );
  return { columnDefinitions: [...columns, CLUSTER_COLUMN], rows };
}

const isMarked = ({ body }: MemberAnswer): boolean =>
  (body as Partial<KubeObject>).metadata?.annotations?.[HUB_NAMESPACE_ANNOTATION] !== undefined;

export class FederatedPods {
  constructor(
    private readonly deps: HubDependencies,
    private readonly proxy: MemberProxy,
  ) {}

  /** `own` is the hub's own handler. It has no pods, so it serves only empty lists and watches. */
  async run(call: ResourceCall, own: Action): Promise<ApiResponse> {
    const { request, path, query, user } = call;
    const verb = verbName(request.method, path, query);
    if (verb === 'list') return this.#list(call, own);
    if (verb === 'get' && path.subresource === undefined) return this.#get(call, path.name!);
    if (verb === 'deletecollection')
      throw new StatusError(405, 'MethodNotAllowed', 'the pods of a federated namespace must be deleted by name');
    const name = path.name ?? (verb === 'watch' ? selectedName(query.get('fieldSelector')) : undefined);
    const found = name === undefined ? undefined : await this.#find(call, name, 'partial');
    // Applying a marked pod again would otherwise remove the mark.
    if (found && !(isPodCreation(call) && isMarked(found))) return this.proxy.pass(found.member, request, user);
    if (isPodCreation(call)) {
      const member = found?.member ?? (await memberForNewPod(call, this.deps));
      return this.proxy.pass(member, await markedRequest(call, this.deps), user);
    }
    // An informer, such as the one with which Helm waits for a hook, then lists again. An empty watch would stall it.
    if (verb === 'watch' && name === undefined)
      throw new StatusError(
        405,
        'MethodNotAllowed',
        'the pods of a federated namespace can be watched only by name, or below /clusters/NAME',
      );
    return own.run(call);
  }

  async upgrade(own: Action, call: ResourceCall, socket: Duplex, head: Uint8Array): Promise<void> {
    const found = call.path.name === undefined ? undefined : await this.#find(call, call.path.name, 'partial');
    return found
      ? this.proxy.upgrade(found.member, call.request, call.user, socket, head)
      : own.upgrade!(call, socket, head);
  }

  async #get(call: ResourceCall, name: string): Promise<ApiResponse> {
    const negotiated = negotiate(call.request, call.query.get('pretty'), ['object', 'table', 'partial']);
    const found = await this.#find(call, name, negotiated);
    if (!found) throw new NotFoundError({ group: '', resource: 'pods', name });
    const body = negotiated.shape === 'table' ? { ...found.body, ...mergeTables([found]) } : found.body;
    return encodeResponse(200, Buffer.from(JSON.stringify(body)), negotiated);
  }

  async #list(call: ResourceCall, own: Action): Promise<ApiResponse> {
    const negotiated = negotiate(call.request, call.query.get('pretty'), ['object', 'table', 'partialList']);
    const answers = await queryMembers(call, undefined, acceptOf(negotiated), this.deps);
    const holders = answers.filter(({ body }) => (body.items ?? body.rows)?.length);
    if (holders.length === 0) return own.run(call);
    const { kind, apiVersion, metadata } = holders[0]!.body;
    // A watch of one pod continues in its member. Any other starts anywhere.
    const isOfOnePod = holders.length === 1 && selectedName(call.query.get('fieldSelector')) !== undefined;
    const content =
      negotiated.shape === 'table' ? mergeTables(holders) : { items: holders.flatMap(({ body }) => body.items ?? []) };
    const list = { kind, apiVersion, metadata: isOfOnePod ? metadata : { resourceVersion: '0' }, ...content };
    return encodeResponse(200, Buffer.from(JSON.stringify(list)), negotiated);
  }

  /** Throws if several members have a pod of this name, rather than choosing one. */
  async #find(call: ResourceCall, name: string, shape: Negotiated | 'partial'): Promise<MemberAnswer | undefined> {
    const accept = shape === 'partial' ? `application/json;as=${SHAPES.partial};g=meta.k8s.io;v=v1` : acceptOf(shape);
    const answers = await queryMembers(call, name, accept, this.deps);
    if (answers.length <= 1) return answers[0];
    const members = answers.slice(0, 5).map(({ member }) => member);
    throw new StatusError(
      409,
      'Conflict',
      `the pod ${name} exists in several members (${members.join(', ')}): use /clusters/NAME`,
    );
  }
}
