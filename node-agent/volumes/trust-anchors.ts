/** Reads the content of a `clusterTrustBundle` projection. */
import type { IClusterTrustBundleProjection } from '../../schemas/api/core-v1.js';
import type { ProjectionSource } from '../../schemas/messages/pod-certificates.js';
import { VolumeError, type VolumeSources } from './pod-volumes.js';

/** Returns PEM certificates, or '' if an optional projection matches no bundle. Throws VolumeError for a required one. */
export async function trustAnchorsOf(
  { name, optional }: IClusterTrustBundleProjection,
  at: ProjectionSource,
  sources: VolumeSources,
): Promise<string> {
  const pem = await sources.trustAnchors(at);
  if (pem !== undefined || optional) return pem ?? '';
  throw new VolumeError(
    name === undefined
      ? 'combination of signerName and labelSelector matched zero ClusterTrustBundles'
      : `clustertrustbundle "${name}" not found`,
  );
}
