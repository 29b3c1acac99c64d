/** Parses the headers in which an authenticating proxy names the user, such as `X-Remote-User`. */
import type { User } from './user.js';

/**
 * Lower-case header names. For the user and the UID, the first non-empty value wins. Groups and extra fields are
 * collected from all of their headers.
 */
export interface RequestHeaderNames {
  readonly user: readonly string[];
  readonly uid: readonly string[];
  readonly groups: readonly string[];
  /** The name prefixes of headers that carry extra fields. */
  readonly extraPrefixes: readonly string[];
}

type Line = readonly [name: string, value: string];

/** Node decodes header values as Latin-1, but proxies send UTF-8. */
const inText = (value: string): string => Buffer.from(value, 'latin1').toString();

/**
 * `raw` alternates names and values. It is needed because Node joins repeated headers with commas, which a group name
 * may contain.
 */
function linesOf(raw: readonly string[]): readonly Line[] {
  const lines: Line[] = [];
  for (let i = 0; i + 1 < raw.length; i += 2) lines.push([raw[i]!.toLowerCase(), inText(raw[i + 1]!)]);
  return lines;
}

/** Returns undefined if no header names a user. */
export function userFromHeaders(names: RequestHeaderNames, raw: readonly string[]): User | undefined {
  const lines = linesOf(raw);
  const valuesOf = (wanted: readonly string[]) =>
    wanted.flatMap((header) => lines.flatMap(([name, value]) => (name === header && value !== '' ? value : [])));
  const [name] = valuesOf(names.user);
  if (name === undefined) return undefined;
  const extra = new Map<string, string[]>();
  for (const prefix of names.extraPrefixes)
    for (const [line, value] of lines)
      if (line.startsWith(prefix)) {
        const key = unescapeExtraKey(line.slice(prefix.length));
        extra.set(key, [...(extra.get(key) ?? []), value]);
      }
  const [uid] = valuesOf(names.uid);
  const groups = valuesOf(names.groups);
  return { name, uid, groups, ...(extra.size > 0 && { extra: Object.fromEntries(extra) }) };
}

/** Decodes a key that was percent-encoded to fit into a header name. */
export function unescapeExtraKey(key: string): string {
  try {
    return decodeURIComponent(key);
  } catch {
    return key;
  }
}

/** Removes these headers from a request, so that they cannot be forwarded to a pod or server that trusts them. */
export function removeIdentityHeaders(
  { user, uid, groups, extraPrefixes }: RequestHeaderNames,
  headers: Record<string, unknown>,
): void {
  for (const name of [...user, ...uid, ...groups]) delete headers[name];
  for (const name of Object.keys(headers))
    if (extraPrefixes.some((prefix) => name.startsWith(prefix))) delete headers[name];
}
