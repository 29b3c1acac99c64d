/**
 * Restricts the token audiences that a node may request for a pod to those that the pod's volumes use, or that a role
 * allows.
 */
import { NotFoundError } from '../../schemas/errors.js';
import { claimNameOf } from '../../schemas/kinds/pod/pod-claims.js';
import { type KubeObject, keyOf, type Pod, splitKey, type Volume } from '../../schemas/meta/object.js';
import type { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import type { NodeWrite } from './node-rule.js';

const CSI = 'storage.k8s.io';

async function getExisting(known: ObjectLookup, group: string, resource: string, key: string): Promise<KubeObject> {
  const found = await known.find(group ? `${resource}.${group}` : resource, key);
  if (found) return found.object;
  throw new NotFoundError({ group, resource, name: splitKey(key).name });
}

/** Returns the volume's CSI driver, which may request tokens for the pod. */
async function driverOf(pod: Pod, volume: Volume, known: ObjectLookup): Promise<string | undefined> {
  const name = claimNameOf(pod, volume);
  if (name === undefined) return volume.csi?.driver;
  const claim = await getExisting(known, '', 'persistentvolumeclaims', keyOf(pod.metadata.namespace, name));
  const { spec } = await getExisting(known, '', 'persistentvolumes', claim['spec'].volumeName ?? '');
  return spec.csi?.driver;
}

async function isFor(audience: string, pod: Pod, volume: Volume, known: ObjectLookup): Promise<boolean> {
  const tokens = (volume.projected?.sources ?? []).flatMap(({ serviceAccountToken }) => serviceAccountToken ?? []);
  if (tokens.some((token) => (token.audience ?? '') === audience)) return true;
  const driver = await driverOf(pod, volume, known);
  if (driver === undefined) return false;
  const requests = (await getExisting(known, CSI, 'csidrivers', driver))['spec'].tokenRequests ?? [];
  return requests.some((request: { audience?: string }) => (request.audience ?? '') === audience);
}

/** Returns the denial message, or undefined to allow. `pod` must be bound to the node. */
export async function checkTokenAudience(
  audiences: readonly string[],
  pod: Pod,
  { request, lookup, authorizer }: NodeWrite,
): Promise<string | undefined> {
  if (audiences.length > 1) return 'node may only request 0 or 1 audiences';
  const [audience = ''] = audiences;
  const errors: string[] = [];
  for (const volume of pod.spec.volumes ?? []) {
    try {
      if (await isFor(audience, pod, volume, lookup)) return undefined;
    } catch (error) {
      errors.push((error as Error).message);
    }
  }
  if (errors.length > 0) return `error validating audience "${audience}": ${errors.join(', ')}`;
  const { username, uid, groups, extra } = request.originator;
  const { namespace, name } = splitKey(request.key);
  const { allowed } = await authorizer.authorize({
    user: { name: username, uid, groups, extra },
    verb: 'request-serviceaccounts-token-audience',
    group: '',
    version: 'v1',
    resource: audience,
    subresource: undefined,
    namespace,
    name,
    isQuestion: true,
  });
  if (allowed) return undefined;
  return `audience "${audience}" not found in pod spec volume, ${username} is not authorized to request tokens for this audience`;
}
