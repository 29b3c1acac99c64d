/**
 * The user who makes a request. There is one object per client certificate or token, so it can serve as the key of
 * per-user caches.
 */
export interface User {
  readonly name: string;
  readonly uid?: string | undefined;
  readonly groups: readonly string[];
  readonly extra?: Readonly<Record<string, readonly string[]>> | undefined;
  /** The validity period of the client certificate, if one authenticated the user. */
  readonly certificate?: { readonly fromMs: number; readonly untilMs: number };
  /** The time after which the user's token counts as stale. */
  readonly staleAfterMs?: number;
}

/** The user of the admin kubeconfig. */
export const ADMIN_USER: User = { name: 'kubernetes-admin', groups: ['system:masters'] };

/** The user of requests without credentials, if anonymous access is enabled. */
export const ANONYMOUS: User = { name: 'system:anonymous', groups: ['system:unauthenticated'] };

/**
 * A client whose certificate identifies no user. It is rejected unless it has a valid token, even if anonymous access
 * is enabled.
 */
export const UNIDENTIFIED: User = { name: '', groups: [], certificate: { fromMs: 0, untilMs: 0 } };

/** Adds the group `system:authenticated`. */
export function authenticated(user: User): User {
  if (user.groups.includes('system:authenticated')) return user;
  return { ...user, groups: [...user.groups, 'system:authenticated'] };
}

/** The groups of every service account in a namespace. */
export const accountGroups = (namespace: string): readonly string[] => [
  'system:serviceaccounts',
  `system:serviceaccounts:${namespace}`,
];

/** In shared limits, a namespace's service accounts count as one user, because a team can create any number. */
export const partyOf = ({ name }: Pick<User, 'name'>): string =>
  /^system:serviceaccount:[^:]+:/.exec(name)?.[0] ?? name;
