/** Reads and writes the ConfigMap in which `troupe user` records users and revoked certificates. */
import { hasCode } from '../../../client/server-error.js';
import {
  CERTIFICATE_LIFETIME_MAX_MS,
  isRevocationExpired,
  USER_REGISTRY,
  REGISTERED_USERS_MAX,
  readRegisteredUsers,
  type RegisteredUser,
  registeredUserKey,
} from '../../../schemas/kinds/access/user-registry.js';
import type { ClusterClient } from '../../../client/cluster-client.js';
import type { ApiObject } from '../../../client/session.js';

const MAPS = `/api/v1/namespaces/${USER_REGISTRY.namespace}/configmaps`;
const MAP = `${MAPS}/${USER_REGISTRY.name}`;
const description =
  'Users with client certificates, and the revocation times of removed users. Managed by `troupe user`.';

/** Returns the cluster's time, to the second. Revocation times are compared on the cluster, so its clock counts. */
export async function clusterTimeMs(client: ClusterClient): Promise<number> {
  const answer = await client.open('GET', '/version');
  answer.resume();
  return Date.parse(answer.headers.date ?? '') || Date.now();
}

export async function readUsers(client: ClusterClient): Promise<ReadonlyMap<string, RegisteredUser>> {
  const registry = await client.find<ApiObject>(MAP);
  return registry ? readRegisteredUsers(registry) : new Map();
}

/**
 * Writes one user's entry with a merge patch, so that concurrent writers do not conflict. Also drops removed users
 * whose certificates have all expired.
 */
export async function writeUser(client: ClusterClient, user: RegisteredUser, nowMs: number): Promise<void> {
  const users = await readUsers(client);
  const key = registeredUserKey(user.name);
  const forgotten = [...users].filter(([, one]) => isRevocationExpired(one, nowMs)).map(([other]) => other);
  if (!users.has(key) && users.size - forgotten.length >= REGISTERED_USERS_MAX)
    throw new Error(
      `the limit of ${REGISTERED_USERS_MAX} users is reached, including users removed in the last ${yearDays} days`,
    );
  const data = { ...Object.fromEntries(forgotten.map((other) => [other, null])), [key]: JSON.stringify(user) };
  const patch = () =>
    client.json('PATCH', MAP, { body: { data }, contentType: 'application/merge-patch+json' }).then(() => undefined);
  try {
    await patch();
  } catch (error) {
    if (!hasCode(error, 404)) throw error;
    const metadata = { name: USER_REGISTRY.name, annotations: { 'kubernetes.io/description': description } };
    const first = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { [key]: data[key] } };
    await client.json('POST', MAPS, { body: first }).catch((createError: unknown) => {
      if (!hasCode(createError, 409)) throw createError; // Another writer created it first.
      return patch();
    });
  }
}

const yearDays = CERTIFICATE_LIFETIME_MAX_MS / 86_400_000;
