/**
 * Parses bootstrap token Secrets, which authenticate machines that have no certificate yet. Pure. See
 * https://kubernetes.io/docs/reference/access-authn-authz/bootstrap-tokens/.
 */
import { parseRfc3339 } from '../../go/time.js';
import type { KubeObject, ObjectKey } from '../../meta/object.js';

export const BOOTSTRAP_SECRET = 'bootstrap.kubernetes.io/token';
const PREFIX = 'kube-system/bootstrap-token-';
const DEFAULT_GROUP = 'system:bootstrappers';
const EXTRA_GROUP = /^system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]$/;
const TOKEN = /^([a-z0-9]{6})\.([a-z0-9]{16})$/;

export interface BootstrapToken {
  readonly id: string;
  readonly secret: string;
  /** Expiry time: Infinity if the token never expires, and 0 if its expiration cannot be parsed. */
  readonly expiresAtMs: number;
  /** Whether the token can be used for authentication. */
  readonly authenticates: boolean;
  /** Whether the token signs the `cluster-info` ConfigMap. */
  readonly signs: boolean;
  /** Undefined if any extra group is not a valid bootstrap group. */
  readonly groups: readonly string[] | undefined;
}

/** Splits `id.secret`. Returns undefined if the text is not a bootstrap token. */
export function splitBootstrapToken(token: string): { id: string; secret: string; key: ObjectKey } | undefined {
  const [, id, secret] = TOKEN.exec(token) ?? [];
  return id && secret ? { id, secret, key: `${PREFIX}${id}` } : undefined;
}

function parseExpiration(text: string): number {
  if (text === '') return Number.POSITIVE_INFINITY;
  return parseRfc3339(text) ?? 0;
}

function groupsOf(text: string): readonly string[] | undefined {
  const extra = text === '' ? [] : text.split(',');
  if (!extra.every((group) => EXTRA_GROUP.test(group))) return undefined;
  return [...new Set([DEFAULT_GROUP, ...extra])].toSorted();
}

/** Returns undefined if the Secret is not a bootstrap token, or if its name does not match the token's id. */
export function bootstrapTokenOf(key: ObjectKey, object: KubeObject): BootstrapToken | undefined {
  const { metadata, type, data = {} } = object;
  const text = (field: string) => Buffer.from(data[field] ?? '', 'base64').toString();
  const [id, secret] = [text('token-id'), text('token-secret')];
  if (type !== BOOTSTRAP_SECRET || metadata.deletionTimestamp || key !== `${PREFIX}${id}` || secret === '')
    return undefined;
  return {
    id,
    secret,
    expiresAtMs: parseExpiration(text('expiration')),
    authenticates: text('usage-bootstrap-authentication') === 'true',
    signs: text('usage-bootstrap-signing') === 'true',
    groups: groupsOf(text('auth-extra-groups')),
  };
}
