/** Sends a kubeconfig's `as`, `as-groups`, `as-uid` and `as-user-extra`. The library knows only the first. */
import type { OutgoingHttpHeaders } from 'node:http';
import type { RequestOptions } from 'node:https';
import { KubeConfig } from '@kubernetes/client-node/dist/config.js';
import type { User } from '@kubernetes/client-node/dist/config_types.js';
import { impersonationHeadersOf } from '../schemas/access/impersonation-headers.js';
import { parseYamlText } from '../schemas/encoding/yaml/parse-yaml.js';
import type { JsonObject } from '../schemas/patch/json-value.js';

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
