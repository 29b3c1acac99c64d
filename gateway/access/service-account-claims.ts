/** Builds the claims of service account tokens and maps them to users, as Kubernetes does. */
import type { BoundObjects, Identity } from '../verbs/bound-objects.js';
import type { TokenIssuer, TokenSubject } from '../verbs/token-request.js';
import { accountGroups, type User } from './user.js';

/** The default issuer. */
export const ISSUER = 'https://kubernetes.default.svc.cluster.local';
const SECONDS_DEFAULT = 3600;
/**
 * The lifetime that a pod's automatically mounted token requests. Such tokens stay valid for a year, because old
 * applications read their token only once.
 */
const AUTOMOUNT_SECONDS = 3607;
const EXTENDED_SECONDS = 365 * 24 * 3600;
/** When such a token is due for replacement in a site. Hourly renewals would cost each pod 2 MB a month. */
const SITE_REPLACE_SECONDS = 24 * 3600;

export interface Claims {
  readonly iss: string;
  readonly sub: string;
  readonly aud: readonly string[];
  readonly exp: number;
  readonly iat: number;
  readonly nbf: number;
  /** Absent from tokens stored in Secrets. */
  readonly jti?: string;
  readonly 'kubernetes.io': BoundObjects & {
    readonly namespace: string;
    readonly serviceaccount: Identity;
    readonly warnafter?: number | undefined;
  };
}

/**
 * `api` supplies the issuer and the API's audiences. `reportedExpiry` is the expiry reported to the client, which may
 * be earlier than `exp`. Times are in seconds.
 */
export function claimsFor(
  { namespace, serviceAccount, pod, secret, node, ...subject }: TokenSubject,
  issuedAt: number,
  jti: string,
  api: Pick<TokenIssuer, 'issuer' | 'audiences' | 'secondsMax'>,
): { readonly claims: Claims; readonly reportedExpiry: number } {
  const { expirationSeconds = SECONDS_DEFAULT } = subject;
  const seconds = Math.min(expirationSeconds, api.secondsMax ?? expirationSeconds);
  const audiences = subject.audiences?.length ? subject.audiences : [api.issuer];
  const isAutomounted =
    pod !== undefined && seconds === AUTOMOUNT_SECONDS && audiences.every((name) => api.audiences.includes(name));
  const reportedExpiry = issuedAt + (isAutomounted && subject.isForSite ? SITE_REPLACE_SECONDS : seconds);
  const bound = { pod, secret, node, warnafter: isAutomounted ? reportedExpiry : undefined };
  const claims = {
    aud: audiences,
    exp: isAutomounted ? issuedAt + EXTENDED_SECONDS : reportedExpiry,
    iat: issuedAt,
    iss: api.issuer,
    jti,
    'kubernetes.io': { namespace, serviceaccount: serviceAccount, ...bound },
    nbf: issuedAt,
    sub: `system:serviceaccount:${namespace}:${serviceAccount.name}`,
  };
  return { claims, reportedExpiry };
}

/** The token's credential ID, as it appears in the audit log. */
export const credentialOf = ({ jti }: Pick<Claims, 'jti'>): string => (jti === undefined ? '' : `JTI=${jti}`);

export function userOf(claims: Claims): User {
  const { namespace, serviceaccount, pod, node, warnafter } = claims['kubernetes.io'];
  const credential = credentialOf(claims);
  const extra: Record<string, string[]> = credential
    ? { 'authentication.kubernetes.io/credential-id': [credential] }
    : {};
  for (const [kind, bound] of Object.entries({ pod, node })) {
    if (!bound) continue;
    extra[`authentication.kubernetes.io/${kind}-name`] = [bound.name];
    if (bound.uid) extra[`authentication.kubernetes.io/${kind}-uid`] = [bound.uid];
  }
  const groups = [...accountGroups(namespace), 'system:authenticated'];
  const user = { name: claims.sub, uid: serviceaccount.uid, groups, extra };
  return warnafter === undefined ? user : { ...user, staleAfterMs: warnafter * 1000 };
}
