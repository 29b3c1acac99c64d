/** Selects the image pull secrets that match an image. Pure. */
import type { Secret } from '../../schemas/meta/object.js';
import type { RegistryAuth } from '../containers/container-runtime.js';
import { matchRegistryPattern } from '../containers/registry-pattern.js';
import { tryParseJson } from '../../schemas/meta/try-parse-json.js';

/**
 * Returns the credentials that match, longest path first. `own` holds the node's own Docker configuration files,
 * whose credentials come last. Whatever is malformed is skipped.
 */
export function authsFor(image: string, secrets: readonly Secret[], own: readonly string[] = []): RegistryAuth[] {
  return [...findMatchingAuths(image, secrets.map(entriesOf)), ...findMatchingAuths(image, own.map(loginsOf))];
}

type Fields = Readonly<Record<string, unknown>>;

function findMatchingAuths(image: string, all: readonly Fields[]): RegistryAuth[] {
  const found = all.flatMap(Object.entries<unknown>).flatMap(([server, entry]) => {
    const length = matchRegistryPattern(server, image);
    return length === undefined ? [] : authsOf(server, fieldsOf(entry)).map((auth) => ({ length, auth }));
  });
  return found.sort((a, b) => b.length - a.length).map(({ auth }) => auth);
}

const fieldsOf = (value: unknown): Fields => (typeof value === 'object' && value !== null ? (value as Fields) : {});
const stringOf = (value: unknown): string => (typeof value === 'string' ? value : '');
const decode = (base64: unknown): string => Buffer.from(stringOf(base64), 'base64').toString();

function entriesOf({ data }: Secret): Fields {
  const json = data?.['.dockerconfigjson'];
  return json ? loginsOf(decode(json)) : parseFields(decode(data?.['.dockercfg']));
}

const loginsOf = (text: string): Fields => fieldsOf(parseFields(text)['auths']);

const parseFields = (text: string): Fields => fieldsOf(tryParseJson(text));

/**
 * An entry can hold a login twice, and both are returned if they differ. One that a credential helper stores has none.
 * The order of the result's fields is part of the recorded hash.
 */
function authsOf(serverAddress: string, entry: Fields): RegistryAuth[] {
  const [name = '', ...rest] = decode(entry['auth']).split(':');
  const encoded = { username: name, password: rest.join(':') };
  const plain = {
    username: stringOf(entry['username'] ?? name),
    password: stringOf(entry['password'] ?? encoded.password),
  };
  const identityToken = stringOf(entry['identitytoken']);
  const isSame = plain.username === encoded.username && plain.password === encoded.password;
  const logins = [...(name && !isSame ? [encoded] : []), ...(plain.username || identityToken ? [plain] : [])];
  return logins.map((login) => ({ serverAddress, ...login, ...(identityToken && { identityToken }) }));
}
