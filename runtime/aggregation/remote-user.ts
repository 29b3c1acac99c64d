/**
 * Builds the `X-Remote-*` headers that identify the user to an extension API server, which trusts them from any client
 * that has a front-proxy certificate. Pure.
 */

export interface RemoteUser {
  readonly name: string;
  readonly uid?: string | undefined;
  readonly groups: readonly string[];
  readonly extra?: Readonly<Record<string, readonly string[]>> | undefined;
}

/** The identity that the API server uses for its own requests. */
export const AGGREGATOR: RemoteUser = { name: 'system:kube-aggregator', groups: ['system:masters'] };

/** The identity that a control-plane controller uses for its requests. */
export const controllerUser = (name: string): RemoteUser => ({
  name: `system:serviceaccount:kube-system:${name}`,
  groups: ['system:serviceaccounts', 'system:serviceaccounts:kube-system', 'system:authenticated'],
});

/** Encodes a header value as UTF-8. Node writes each character as one byte, but other servers read UTF-8. */
const encodeHeaderValue = (text: string): string => Buffer.from(text).toString('latin1');

/** Percent-encodes the characters that a header name cannot contain, and `%` itself. */
const encodeHeaderName = (key: string): string =>
  key.replace(/[^!#$&'*+.^_`|~\w-]/gu, (character) =>
    [...Buffer.from(character)].map((byte) => `%${byte.toString(16).toUpperCase().padStart(2, '0')}`).join(''),
  );

export function userHeaders({ name, uid, groups, extra = {} }: RemoteUser): Record<string, string | string[]> {
  const extras = Object.entries(extra).map(([key, values]) => {
    return [`x-remote-extra-${encodeHeaderName(key)}`, values.map(encodeHeaderValue)] as const;
  });
  return {
    'x-remote-user': encodeHeaderValue(name),
    ...(uid ? { 'x-remote-uid': encodeHeaderValue(uid) } : {}),
    'x-remote-group': groups.map(encodeHeaderValue),
    ...Object.fromEntries(extras),
  };
}
