/** Determines whether a pod's volume needs service account tokens for an audience. */
import { NotFoundError } from '../../errors.js';
import { type KubeObject, keyOf, type Pod, splitKey, type Volume } from '../../meta/object.js';
import { claimNameOf } from './pod-claims.js';

type Find = (type: string, key: string) => Promise<{ readonly object: KubeObject } | undefined>;

const CSI = 'storage.k8s.io';

async function getExisting(find: Find, group: string, resource: string, key: string): Promise<KubeObject> {
  const found = await find(group ? `${resource}.${group}` : resource, key);
  if (found) return found.object;
  throw new NotFoundError({ group, resource, name: splitKey(key).name });
}

/** Returns the volume's CSI driver, which may request tokens for the pod. */
async function driverOf(pod: Pod, volume: Volume, find: Find): Promise<string | undefined> {
  const name = claimNameOf(pod, volume);
  if (name === undefined) return volume.csi?.driver;
  const claim = await getExisting(find, '', 'persistentvolumeclaims', keyOf(pod.metadata.namespace, name));
  const { spec } = await getExisting(find, '', 'persistentvolumes', claim['spec'].volumeName ?? '');
  return spec.csi?.driver;
}

/** Throws NotFoundError for a missing claim, volume or driver. */
export async function usesAudience(audience: string, pod: Pod, volume: Volume, find: Find): Promise<boolean> {
  const tokens = (volume.projected?.sources ?? []).flatMap(({ serviceAccountToken }) => serviceAccountToken ?? []);
  if (tokens.some((token) => (token.audience ?? '') === audience)) return true;
  const driver = await driverOf(pod, volume, find);
  if (driver === undefined) return false;
  const requests = (await getExisting(find, CSI, 'csidrivers', driver))['spec'].tokenRequests ?? [];
  return requests.some((request: { audience?: string }) => (request.audience ?? '') === audience);
}
