/** Turns a kubeconfig's `as`, `as-groups`, `as-uid` and `as-user-extra` into request headers. */
import { isJsonObject, type JsonObject } from '../patch/json-value.js';

export type ImpersonationHeaders = Record<string, string | string[]>;

/** Header names ignore case, so capitals are escaped too. */
const escapeKey = (key: string): string =>
  key.replaceAll(/[^a-z0-9._-]/gu, (character) => Buffer.from(character).toString('hex').replaceAll(/../g, '%$&'));

/** `fields` is the user's entry as the file has it. Throws a one-line Error. */
export function impersonationHeadersOf({
  name,
  fields,
}: {
  name: unknown;
  fields?: JsonObject | undefined;
}): ImpersonationHeaders | undefined {
  const invalid = (reason: string): Error =>
    new Error(`the kubeconfig's user ${JSON.stringify(name)} is invalid: ${reason}`);
  // HTTP drops the spaces around a value, and an empty name would leave the request with the credential's permissions.
  const text = (field: string, value: unknown): string => {
    if (typeof value !== 'string' || value !== value.trim() || /\p{Cc}/u.test(value))
      throw invalid(`${field} takes only strings without control characters or surrounding spaces`);
    return Buffer.from(value).toString('latin1');
  };
  const list = (field: string, values: unknown): string[] => {
    if (!Array.isArray(values)) throw invalid(`${field} must be a list`);
    return values.map((value) => text(field, value));
  };
  const [user, uid] = ['as', 'as-uid'].map((field) => text(field, fields?.[field] ?? ''));
  const groups = list('as-groups', fields?.['as-groups'] ?? []);
  const extra = fields?.['as-user-extra'] ?? {};
  if (!isJsonObject(extra)) throw invalid('as-user-extra must be a map of lists');
  const headers: ImpersonationHeaders = {
    ...(uid && { 'impersonate-uid': uid }),
    ...(groups.length > 0 && { 'impersonate-group': groups }),
  };
  for (const [key, values] of Object.entries(extra))
    headers[`impersonate-extra-${escapeKey(key)}`] = list('each entry of as-user-extra', values ?? []);
  if (user) return { 'impersonate-user': user, ...headers };
  if (Object.keys(headers).length > 0) throw invalid('as-groups, as-uid and as-user-extra need a user name in `as`');
  return undefined;
}
