/** Parses the impersonation headers of a request (`kubectl --as`). */
import { BadRequestError } from '../../../schemas/errors.js';
import { type ApiRequest, headerOf, type RequestHeaders } from '../../api-request.js';
import { unescapeExtraKey } from '../request-header-auth.js';
import type { User } from '../user.js';
import { quoted } from '../../../schemas/go/quote.js';

const EXTRA = 'impersonate-extra-';

/**
 * Called for every request. One lookup suffices: http/header-lines.ts sets this header whenever any impersonation
 * header is present.
 */
export function isImpersonating({ headers }: ApiRequest): boolean {
  return headers['impersonate-user'] !== undefined;
}

const valuesOf = (headers: RequestHeaders, name: string): readonly string[] => [headers[name] ?? []].flat();

/** Collects the `Impersonate-Extra-*` headers. Their keys are percent-encoded to fit into header names. */
function extraOf(headers: RequestHeaders): User['extra'] {
  const names = Object.keys(headers).filter((name) => name.startsWith(EXTRA));
  if (names.length === 0) return undefined;
  return Object.fromEntries(names.map((name) => [unescapeExtraKey(name.slice(EXTRA.length)), valuesOf(headers, name)]));
}

/**
 * Returns undefined if the request does not impersonate. Throws BadRequestError for groups, a UID or extra fields
 * without a user name.
 */
export function parseImpersonation(request: ApiRequest): User | undefined {
  const { headers } = request;
  const name = headerOf(request, 'impersonate-user') ?? '';
  const uid = headerOf(request, 'impersonate-uid') || undefined;
  const groups = valuesOf(headers, 'impersonate-group');
  const extra = extraOf(headers);
  if (name) return { name, uid, groups, ...(extra && { extra }) };
  if (!uid && groups.length === 0 && !extra) return undefined;
  throw new BadRequestError(`requested ${goText({ name, uid, groups, extra })} without impersonating a user name`);
}

const goTexts = (values: readonly string[]) => `[]string{${values.map(quoted).join(', ')}}`;

/** Formats the user as Go's `%#v` does. */
function goText({ uid = '', groups, extra }: User): string {
  const entries = Object.entries(extra ?? {}).sort(([a], [b]) => (a < b ? -1 : 1));
  const more = extra
    ? `map[string][]string{${entries.map(([key, values]) => `${quoted(key)}:${goTexts(values)}`).join(', ')}}`
    : 'map[string][]string(nil)';
  const all = groups.length > 0 ? goTexts(groups) : '[]string(nil)';
  return `&user.DefaultInfo{Name:"", UID:${quoted(uid)}, Groups:${all}, Extra:${more}}`;
}
