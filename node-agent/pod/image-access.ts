/** Decides which pods may reuse an image that was pulled with a pull secret, as the kubelet does. */
import { createHash } from 'node:crypto';
import type { Pod, Secret } from '../../schemas/meta/object.js';
import type { ImageInfo, RegistryAuth } from '../containers/container-runtime.js';
import type { ConfigSource, PodServices } from './pod-services.js';
import { authsFor } from './registry-auth.js';

type AccessServices = Pick<PodServices, 'recordPull' | 'requiredCredentials'> & {
  readonly config: Pick<ConfigSource, 'secret'>;
};

/** A longer record gets no more Secrets, so that the copies of one login in many namespaces do not displace logins. */
const RECORD_LENGTH_MAX = 50;

export const hashOf = (auth: RegistryAuth): string =>
  createHash('sha256').update(JSON.stringify(auth)).digest('base64url');

/**
 * Returns whether the pod needs no pull of its own to use the image. A Secret that has a recorded login is recorded too,
 * so that containers still restart without the registry after the Secret's password was rotated. Idempotent.
 */
export async function grantAccess(
  services: AccessServices,
  pod: Pod,
  reference: string,
  { id }: ImageInfo,
): Promise<boolean> {
  const recorded = await services.requiredCredentials(reference, id);
  if (!recorded) return true;
  for (const secret of await secretsOf(services, pod)) {
    const auths = authsFor(reference, [secret]);
    const identity = secret.metadata?.uid && `Secret ${secret.metadata.uid}`;
    if (identity && auths.length > 0 && recorded.includes(identity)) return true;
    if (!auths.some((auth) => recorded.includes(hashOf(auth)))) continue;
    if (identity && recorded.length < RECORD_LENGTH_MAX) await services.recordPull(reference, id, id, identity);
    return true;
  }
  return false;
}

/** Returns those of the pod's pull secrets that exist. */
export async function secretsOf(
  { config }: AccessServices,
  { metadata, spec }: Pod,
  reportMissing?: (names: readonly string[]) => void,
): Promise<Secret[]> {
  const names = [...new Set(spec.imagePullSecrets?.map(({ name }) => name ?? ''))].filter(Boolean);
  const found = await Promise.all(names.map((name) => config.secret(metadata.namespace ?? '', name)));
  const missing = names.filter((_, i) => !found[i]);
  if (missing.length > 0) reportMissing?.(missing);
  return found.filter((secret): secret is Secret => secret !== undefined);
}
