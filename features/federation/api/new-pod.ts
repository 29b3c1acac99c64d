/**
 * Chooses the member for a pod that a user creates in a federated namespace, as `kubectl run` and `helm test` do. The
 * hub keeps no record of it, so it is never created again or moved.
 */
import { readApplied } from '../../../schemas/encoding/read-applied.js';
import { AlreadyExistsError, ServiceUnavailableError } from '../../../schemas/errors.js';
import { workNameOf } from '../../../schemas/federation/allocation.js';
import { isFenced, NAME_LABEL, workNamespaceOf } from '../../../schemas/federation/cluster-profile.js';
import { HUB_NAMESPACE_ANNOTATION, type Work, WORK_TYPE } from '../../../schemas/federation/work.js';
import { keyOf, type KubeObject, type Pod } from '../../../schemas/meta/object.js';
import type { ApiRequest } from '../../../gateway/api-request.js';
import { Query } from '../../../gateway/query.js';
import { decodeBody, mediaTypeOf } from '../../../gateway/request-body.js';
import type { ResourceCall } from '../../../gateway/resource-call.js';
import { checkCreatePermission } from '../../../gateway/verbs/create-permission.js';
import { writeOptionsOf } from '../../../gateway/verbs/write-options.js';
import type { HubDependencies } from './federation-routes.js';
import { findMember } from './find-member.js';
import { type MemberAnswer, membersOf, queryMembers } from './query-members.js';

const NAMES_ONLY = 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1';

/** Whether the request creates a pod, given that no member has one of the name in its path. */
export const isPodCreation = ({ request, path }: ResourceCall): boolean =>
  path.subresource === undefined &&
  (request.method === 'POST' ||
    (request.method === 'PATCH' && mediaTypeOf(request) === 'application/apply-patch+yaml'));

async function readLeniently(call: ResourceCall): Promise<Partial<Pod>> {
  if (call.request.method === 'POST') return decodeBody(call, call.definition, 'Ignore') as Partial<Pod>;
  const denial = await checkCreatePermission(call);
  if (denial) throw denial;
  return readApplied(call.request.body ?? new Uint8Array(0), 'Ignore').object as Partial<Pod>;
}

/** Validates the fields as the request asks, because the member does not get the original body. */
function readPod(call: ResourceCall): Partial<KubeObject> {
  const { fieldValidation } = writeOptionsOf(call.query, 'CreateOptions');
  if (call.request.method === 'POST') return decodeBody(call, call.definition, fieldValidation);
  const { object, warnings } = readApplied(call.request.body ?? new Uint8Array(0), fieldValidation);
  for (const warning of warnings) call.warnings.push(warning);
  return object;
}

/** The request with a mark on its pod, by which the member deletes the pod with the hub's namespace. */
export async function markedRequest(call: ResourceCall, { caches }: HubDependencies): Promise<ApiRequest> {
  const { request, path } = call;
  const isPost = request.method === 'POST';
  const pod = readPod(call);
  const uid = (await caches.of('namespaces')).get(path.namespace!)?.uid;
  const metadata = { ...pod.metadata, annotations: { ...pod.metadata?.annotations, [HUB_NAMESPACE_ANNOTATION]: uid } };
  const headers = isPost ? { ...request.headers, 'content-type': 'application/json' } : request.headers;
  return { ...request, headers, body: Buffer.from(JSON.stringify({ ...pod, metadata })) };
}

/** The body of an apply has not been validated. */
function claimsOf({ spec }: Partial<Pod>): string[] {
  const volumes = Array.isArray(spec?.volumes) ? spec.volumes : [];
  return volumes.map((volume) => volume?.persistentVolumeClaim?.claimName).filter((name) => typeof name === 'string');
}

/** The members in which the hub's claim is bound, for each such claim of the pod. Elsewhere it would get an empty volume. */
async function findClaimHolders(
  call: ResourceCall,
  claims: readonly string[],
  deps: HubDependencies,
): Promise<string[][]> {
  const namespace = call.path.namespace!;
  const [members, works] = [await membersOf(namespace, deps), await deps.caches.forList(WORK_TYPE)];
  const isBoundIn = (member: string, claim: string): boolean => {
    const name = workNameOf('persistentvolumeclaims', keyOf(namespace, claim));
    const work = works.get(keyOf(workNamespaceOf(member), name))?.object as Work | undefined;
    return work?.status?.object?.status?.['phase'] === 'Bound';
  };
  const holders = claims.map((claim) => members.filter((member) => isBoundIn(member, claim)));
  return holders.filter((names) => names.length > 0);
}

/**
 * The one that the pod's annotation names. Otherwise one with the data of its claims, and of those that with the most
 * pods, where a test finds the application.
 */
export async function memberForNewPod(call: ResourceCall, deps: HubDependencies): Promise<string> {
  const pod = await readLeniently(call);
  const { name, annotations } = pod.metadata ?? {};
  const answers = await queryMembers({ ...call, query: new Query(''), warnings: [] }, undefined, NAMES_ONLY, deps);
  const podsOf = (answer: MemberAnswer) => (answer.body.items ?? []) as readonly KubeObject[];
  if (name && answers.some((answer) => podsOf(answer).some(({ metadata }) => metadata.name === name)))
    throw new AlreadyExistsError({ group: '', resource: 'pods', name });
  const wanted = annotations?.[NAME_LABEL];
  const claims = wanted === undefined ? claimsOf(pod) : [];
  const holders = claims.length > 0 ? await findClaimHolders(call, claims, deps) : [];
  const isEligible = (member: string): boolean =>
    (wanted ?? member) === member && holders.every((names) => names.includes(member));
  // A StatefulSet's claim has no Work, but ends in the name of its pod.
  const hasSetPod = (answer: MemberAnswer): number =>
    Number(podsOf(answer).some(({ metadata }) => claims.some((claim) => claim.endsWith(`-${metadata.name}`))));
  for (const { member } of answers.sort((a, b) => hasSetPod(b) - hasSetPod(a) || podsOf(b).length - podsOf(a).length)) {
    const profile = isEligible(member) ? await findMember(deps, member) : undefined;
    if (profile && !isFenced(profile)) return member;
  }
  const needs = holders.length > 0 ? " and the data of the pod's claims" : '';
  const which = wanted === undefined ? 'no member' : `no member named ${JSON.stringify(wanted)}`;
  throw new ServiceUnavailableError(
    `failed to create the pod: ${which} is reachable and has the namespace ${call.path.namespace}${needs}; check its Placement`,
  );
}
