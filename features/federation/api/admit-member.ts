/** Decides whether a cluster may join the federation, and creates its ClusterProfile and its namespace. */
import { createHash } from 'node:crypto';
import { BadRequestError, StatusError } from '../../../schemas/errors.js';
import {
  CLUSTER_MANAGER,
  CLUSTER_PROFILE_TYPE,
  type ClusterProfile,
  FEDERATION_NAMESPACE,
  isMemberName,
  MEMBER_KEY_ANNOTATION,
  MULTICLUSTER_VERSION,
  NAME_LABEL,
  profileKeyOf,
  workNamespaceOf,
} from '../../../schemas/federation/cluster-profile.js';
import {
  type MemberJoinRequest,
  type MemberJoinResult,
  type MemberTokenRecord,
  recordData,
  recordIn,
  tokenSecretOf,
} from '../../../schemas/federation/membership.js';
import { findTokenProblem, recordTokenUse } from '../../../schemas/fleet/token-rules.js';
import { keyOfObject } from '../../../schemas/meta/object.js';
import type { HubDependencies } from './federation-routes.js';
import { findMember, isPublicKey, keyOfMember } from './find-member.js';

const BODY_BYTES_MAX = 1_024;

const rejected = (message: string) => new StatusError(403, 'Forbidden', message);
/** A rejection that leaves the token unused. */
const conflict = (message: string) => new StatusError(409, 'Conflict', message);

function parseRequest(body: Uint8Array | undefined): MemberJoinRequest {
  try {
    const request = JSON.parse(Buffer.from(body!.subarray(0, BODY_BYTES_MAX)).toString()) as MemberJoinRequest;
    const { id, secret, name, publicKey } = request;
    const hasToken = typeof id === 'string' && /^[0-9a-f]{12}$/.test(id) && typeof secret === 'string';
    if (hasToken && isPublicKey(publicKey) && (name === undefined || isMemberName(name))) return request;
  } catch {
    // Rejected below.
  }
  throw new BadRequestError('invalid join request: it was not sent by `troupe federation join`');
}

/** Idempotent for the same key. Throws StatusError. */
export async function admitMember(body: Uint8Array | undefined, deps: HubDependencies): Promise<MemberJoinResult> {
  const { client, clock, caches, logger } = deps;
  const { id, secret, name: asked, publicKey } = parseRequest(body);
  const tokenKey = keyOfObject({ metadata: tokenSecretOf(id) });
  const stored = (await caches.readFromStore('secrets', tokenKey))?.object;
  const record = recordIn<MemberTokenRecord>(stored);
  const token = record?.hash?.length === 64 ? (record as MemberTokenRecord) : undefined;
  const name = token?.member ?? asked ?? `cluster-${createHash('sha256').update(publicKey).digest('hex').slice(0, 6)}`;
  const machine = { name, keys: publicKey };
  const problem = findTokenProblem(token, { secret, machine }, clock.now());
  if (problem !== undefined || !token || !stored) throw rejected(problem!);
  if (asked !== undefined && asked !== name) throw conflict(`the token is for the member ${name}, not for ${asked}`);
  const existing = await findMember(deps, name);
  if (existing && keyOfMember(existing) === publicKey) return { name, uid: existing.metadata.uid };
  if (token.isSpent) throw rejected(`the token was already used by ${name}, which has been removed since`);
  const used = recordTokenUse(token, machine);
  await checkName(name, existing, token, used === undefined, deps);
  // The write fails if another cluster has used the token meanwhile.
  if (used) await client.replace('secrets', { ...stored, data: recordData(used) });
  const uid = await register(name, publicKey, existing, token, deps);
  const spent = { data: recordData({ ...(used ?? token), isSpent: true }) };
  await client.patch('secrets', tokenKey, { patchType: 'merge', patch: spent, target: '' });
  logger.info({ member: name, token: id }, 'cluster joined the federation');
  return { name, uid };
}

/** Only a token that names a member gives access to the Works that an earlier one has left. */
async function checkName(
  name: string,
  existing: ClusterProfile | undefined,
  token: MemberTokenRecord,
  isRetry: boolean,
  { client }: HubDependencies,
): Promise<void> {
  const namespace = (await client.read('namespaces', workNamespaceOf(name)))?.object;
  if (existing?.metadata.deletionTimestamp ?? namespace?.metadata.deletionTimestamp)
    throw conflict(`an earlier member ${name} is still being removed: try again shortly`);
  if (existing ? token.isReplacing : !namespace || token.member !== undefined || isRetry) return;
  throw conflict(`the name ${name} is taken: choose another, or create a token with --name ${name} --replace`);
}

async function register(
  name: string,
  publicKey: string,
  existing: ClusterProfile | undefined,
  token: MemberTokenRecord,
  { client }: HubDependencies,
): Promise<string> {
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: workNamespaceOf(name) } };
  await client.create('namespaces', namespace).catch((error: unknown) => {
    if (!(error instanceof StatusError) || error.reason !== 'AlreadyExists') throw error;
  });
  const labels = { ...token.labels, [NAME_LABEL]: name, 'x-k8s.io/cluster-manager': CLUSTER_MANAGER };
  const metadata = {
    name,
    namespace: FEDERATION_NAMESPACE,
    labels,
    annotations: { [MEMBER_KEY_ANNOTATION]: publicKey },
  };
  const spec = { displayName: name, clusterManager: { name: CLUSTER_MANAGER } };
  await (existing
    ? client.patch(CLUSTER_PROFILE_TYPE, profileKeyOf(name), { patchType: 'merge', patch: { metadata }, target: '' })
    : client.create(CLUSTER_PROFILE_TYPE, {
        apiVersion: MULTICLUSTER_VERSION,
        kind: 'ClusterProfile',
        metadata,
        spec,
      }));
  return (await client.read(CLUSTER_PROFILE_TYPE, profileKeyOf(name)))?.object.metadata.uid ?? '';
}
