/** Selects the image pull secrets that match an image. Pure. */
import type { Secret } from '../../schemas/meta/object.js';
import type { RegistryAuth } from '../containers/container-runtime.js';
import { matchRegistryPattern } from '../containers/registry-pattern.js';

interface Entry {
  auth?: string;
  username?: string;
  password?: string;
  identitytoken?: string;
}

/**
 * Returns all matching credentials, longest path first. `own` holds the node's own Docker configuration files, whose
 * credentials come last.
 */
export function authsFor(image: string, secrets: readonly Secret[], own: readonly string[] = []): RegistryAuth[] {
  return [...findMatchingAuths(image, secrets.map(entriesOf)), ...findMatchingAuths(image, own.map(loginsOf))];
}

function findMatchingAuths(image: string, all: readonly Record<string, Entry>[]): RegistryAuth[] {
  const found = all.flatMap(Object.entries<Entry>).flatMap(([server, entry]) => {
    const length = matchRegistryPattern(server, image);
    return length === undefined ? [] : [{ length, auth: authOf(server, entry) }];
  });
  return found.sort((a, b) => b.length - a.length).map(({ auth }) => auth);
}

function entriesOf({ data }: Secret): Record<string, Entry> {
  const textOf = (base64: string) => Buffer.from(base64, 'base64').toString();
  const [json, legacy] = [data?.['.dockerconfigjson'], data?.['.dockercfg']];
  return json ? loginsOf(textOf(json)) : withPasswords(legacy ? tryParseJson(textOf(legacy)) : undefined);
}

const loginsOf = (text: string): Record<string, Entry> =>
  withPasswords(tryParseJson<{ auths?: Record<string, Entry> }>(text)?.auths);

/** Drops entries without credentials, such as those that a credential helper stores. */
function withPasswords(entries: Record<string, Entry> = {}): Record<string, Entry> {
  const isUsable = ({ auth, username, identitytoken }: Entry) => Boolean(auth || username || identitytoken);
  return Object.fromEntries(Object.entries(entries).filter(([, entry]) => isUsable(entry)));
}

/** Ignores invalid JSON. The pull then fails as unauthorized. */
function tryParseJson<T extends object>(text: string): T | undefined {
  try {
    return (JSON.parse(text) as T | null) ?? undefined;
  } catch {
    return undefined;
  }
}

function authOf(serverAddress: string, entry: Entry): RegistryAuth {
  const [name, ...rest] = Buffer.from(entry.auth ?? '', 'base64')
    .toString()
    .split(':');
  return {
    serverAddress,
    username: entry.username ?? name ?? '',
    password: entry.password ?? rest.join(':'),
    ...(entry.identitytoken ? { identityToken: entry.identitytoken } : {}),
  };
}
