/** Sends a kubeconfig's `as`, `as-groups`, `as-uid` and `as-user-extra`. The library knows only the first. */
import type { OutgoingHttpHeaders } from 'node:http';
import type { RequestOptions } from 'node:https';
import { KubeConfig } from '@kubernetes/client-node/dist/config.js';
import type { User } from '@kubernetes/client-node/dist/config_types.js';
import { parseYamlText } from '../schemas/encoding/yaml/parse-yaml.js';
import { isJsonObject, type JsonObject } from '../schemas/patch/json-value.js';

interface UserWithFields extends User {
  /** The entry as the file has it. */
  readonly fields?: JsonObject | undefined;
}

/** `users` are those that the library has read from `text`. */
export function withImpersonation(users: User[], text: string): UserWithFields[] {
  if (!text.includes('as-') && users.every(({ impersonateUser }) => impersonateUser === undefined)) return users;
  const { users: entries } = parseYamlText(text).value as { users?: { user?: JsonObject }[] };
  return users.map((user, index) => ({ ...user, impersonateUser: undefined, fields: entries?.[index]?.user }));
}

export class ImpersonatingKubeconfig extends KubeConfig {
  /** Throws a one-line Error if the current user's impersonation is invalid. */
  override async applyToHTTPSOptions(options: RequestOptions): Promise<void> {
    const user = this.getCurrentUser();
    const headers = user && impersonationHeadersOf(user);
    await super.applyToHTTPSOptions(options);
    if (headers) options.headers = { ...(options.headers as OutgoingHttpHeaders | undefined), ...headers };
  }
}

/** Header names ignore case, so capitals are escaped too. */
const escapeKey = (key: string): string =>
  key.replaceAll(/[^a-z0-9._-]/gu, (character) => Buffer.from(character).toString('hex').replaceAll(/../g, '%$&'));

function impersonationHeadersOf({ name, fields }: UserWithFields): OutgoingHttpHeaders | undefined {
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
  const headers: OutgoingHttpHeaders = {
    ...(uid && { 'impersonate-uid': uid }),
    ...(groups.length > 0 && { 'impersonate-group': groups }),
  };
  for (const [key, values] of Object.entries(extra))
    headers[`impersonate-extra-${escapeKey(key)}`] = list('each entry of as-user-extra', values ?? []);
  if (user) return { 'impersonate-user': user, ...headers };
  if (Object.keys(headers).length > 0) throw invalid('as-groups, as-uid and as-user-extra need a user name in `as`');
  return undefined;
}
