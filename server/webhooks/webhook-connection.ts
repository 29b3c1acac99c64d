/** Reads a webhook's URL, CA and client credentials from a kubeconfig. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { hasCredentials } from '../../client/kubeconfig/credential-source.js';
import type { TlsIdentity } from '../../runtime/services/https-call.js';
import { type ImpersonationHeaders, impersonationHeadersOf } from '../../schemas/access/impersonation-headers.js';
import { parseUrl } from '../../schemas/go/url.js';
import { isJsonObject, type JsonObject } from '../../schemas/patch/json-value.js';
import { readSettings } from '../../schemas/encoding/yaml/read-settings.js';

export interface WebhookConnection {
  readonly url: string;
  readonly proxyUrl: string | undefined;
  readonly tls: TlsIdentity;
  readonly token: string | undefined;
  readonly login: { readonly username: string; readonly password: string } | undefined;
  /** The user's `as` and related fields, as written and as headers. */
  readonly impersonation: { readonly fields: JsonObject; readonly headers: ImpersonationHeaders | undefined };
}

/** Returns the entry called `name`, or the first entry if no name is given. */
function entryOf(config: JsonObject, list: string, part: string, name: unknown): JsonObject {
  const all = Array.isArray(config[list]) ? config[list].filter(isJsonObject) : [];
  const entry = name ? all.find((candidate) => candidate['name'] === name) : all[0];
  const value = entry?.[part];
  return isJsonObject(value) ? value : {};
}

const textOf = (value: unknown): string => (typeof value === 'string' ? value : '');

/** Refuses credentials that would not be sent. */
function checkCredentials(file: string, user: JsonObject, scheme: string): void {
  const unsupported = ['exec', 'auth-provider', 'token-file'].find((field) => user[field]);
  if (unsupported)
    throw new Error(
      `${file}: a webhook cannot use ${unsupported}: replace it with token, tokenFile, a password or a client certificate`,
    );
  if (user['username'] && (user['token'] || user['tokenFile']))
    throw new Error(`${file}: a webhook cannot use both a token and a username: remove one of them`);
  if (scheme === 'http' && hasCredentials({ fields: user }))
    throw new Error(`${file}: credentials are not sent without TLS: use an https:// server, or remove them`);
}

/** Throws an Error that says what is wrong with the kubeconfig. */
export function readWebhookConnection(file: string, schemes: readonly string[] = ['https:']): WebhookConnection {
  const config = readSettings(readFileSync(file));
  if (!isJsonObject(config)) throw new Error(`${file} is not a valid kubeconfig`);
  const context = entryOf(config, 'contexts', 'context', config['current-context']);
  const cluster = entryOf(config, 'clusters', 'cluster', context['cluster']);
  const user = entryOf(config, 'users', 'user', context['user']);
  const { server, 'insecure-skip-tls-verify': skipsVerification } = cluster;
  const url = typeof server === 'string' ? parseUrl(server) : '';
  if (typeof server !== 'string' || typeof url === 'string' || !url.host || !schemes.includes(`${url.scheme}:`))
    throw new Error(`${file}: the cluster's server must be an https URL`);
  const text = (fields: JsonObject, name: string): string | undefined => {
    const [data, named] = [fields[`${name}-data`], fields[name]];
    if (typeof data === 'string') return Buffer.from(data, 'base64').toString();
    return typeof named === 'string' ? readFileSync(path.resolve(path.dirname(file), named), 'utf8') : undefined;
  };
  checkCredentials(file, user, url.scheme);
  const tokenInFile = user['tokenFile'] ? text(user, 'tokenFile')?.trim() : undefined;
  const [username, password] = [textOf(user['username']), textOf(user['password'])];
  const fields = Object.fromEntries(Object.entries(user).filter(([name]) => /^as(-|$)/.test(name)));
  return {
    url: server,
    proxyUrl: textOf(cluster['proxy-url']) || undefined,
    login: username ? { username, password } : undefined,
    impersonation: { fields, headers: impersonationHeadersOf({ name: context['user'] ?? '', fields }) },
    tls: {
      ca: text(cluster, 'certificate-authority'),
      cert: text(user, 'client-certificate'),
      key: text(user, 'client-key'),
      rejectUnauthorized: skipsVerification !== true,
      servername: textOf(cluster['tls-server-name']) || undefined,
    },
    token: tokenInFile || textOf(user['token']) || undefined,
  };
}
