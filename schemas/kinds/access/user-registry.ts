/**
 * The registry of users who were issued a client certificate, and of users whose certificates are revoked: a ConfigMap
 * with one entry per user. Issued certificates cannot be withdrawn, so gateways check this registry.
 */
import { keyOf } from '../../meta/object.js';

const LOCATION = { namespace: 'kube-system', name: 'people' };
export const USER_REGISTRY = { type: 'configmaps', ...LOCATION, key: keyOf(LOCATION.namespace, LOCATION.name) };
/** The limit ensures that all entries fit into one ConfigMap. */
export const REGISTERED_USERS_MAX = 2_000;

/** Times are in RFC 3339 format. */
export interface RegisteredUser {
  readonly name: string;
  readonly groups: readonly string[];
  /** When the latest certificate was issued, and when it expires. Absent for a removed user. */
  readonly since?: string;
  readonly until?: string;
  /** Identifies the key of the CA that issued the latest certificate. Absent if it is unknown. */
  readonly issuer?: string | undefined;
  /** Certificates issued before this time are rejected. */
  readonly refusedBefore?: string;
}

/** The cluster's signers backdate certificates by this much, as in Kubernetes. */
export const BACKDATED_MS = 5 * 60_000;
/** The maximum lifetime of a user certificate, and therefore how long a revocation must be retained. */
export const CERTIFICATE_LIFETIME_MAX_MS = 365 * 24 * 3_600_000;

/** Encodes a user name as a valid, unique ConfigMap key. */
export function registeredUserKey(name: string): string {
  const escaped = (sign: string) => `_${Buffer.from(sign).toString('hex')}_`;
  return name.replaceAll(/[^a-zA-Z0-9.-]/gu, escaped);
}

const isText = (value: unknown): boolean => value === undefined || typeof value === 'string';

function parseUser(text: string): RegisteredUser | undefined {
  try {
    const user = JSON.parse(text) as RegisteredUser;
    const { name, groups, since, until, refusedBefore } = user;
    const isUser = typeof name === 'string' && Array.isArray(groups);
    return isUser && [since, until, refusedBefore].every(isText) ? user : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the users by key. Invalid entries, such as manual edits, are skipped. */
export function readRegisteredUsers(
  configMap: Readonly<Record<string, unknown>> | undefined,
): ReadonlyMap<string, RegisteredUser> {
  const users = new Map<string, RegisteredUser>();
  for (const [key, text] of Object.entries((configMap?.['data'] ?? {}) as Readonly<Record<string, string>>)) {
    const user = parseUser(text);
    if (user) users.set(key, user);
  }
  return users;
}

/** Whether the user was removed so long ago that all of their certificates have expired. */
export function isRevocationExpired({ until, refusedBefore }: RegisteredUser, nowMs: number): boolean {
  return until === undefined && !(Date.parse(refusedBefore ?? '') + CERTIFICATE_LIFETIME_MAX_MS > nowMs);
}
