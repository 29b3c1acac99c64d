/** Reads a sink's credentials from its Secret. Error messages name keys, never values. */
import { SinkError } from '../engines/engine.js';
import { SECRET_NAMESPACE, type SinkCredentials } from '../../../schemas/log-sinks/log-sink.js';
import type { Secret } from '../../../schemas/meta/object.js';

export const noCredentials: SinkCredentials = { headers: {}, tls: {} };

const HEADER_PREFIX = 'header.';
/** The HTTP client sets these. */
const RESERVED_HEADERS = /^(host|connection|transfer-encoding|content-(length|type|encoding))$/;
const tlsKeys = { 'ca.crt': 'ca', 'tls.crt': 'cert', 'tls.key': 'key' } as const;
const otherKeys = ['username', 'password', 'token', 'apiKey'];

/** Throws SinkError. */
export function readCredentials(name: string, secret: Secret | undefined): SinkCredentials {
  const about = `the Secret ${SECRET_NAMESPACE}/${name}`;
  if (!secret) throw new SinkError('SecretNotFound', `${about} does not exist`);
  const invalid = (problem: string) => new SinkError('InvalidSpec', `${about} ${problem}`);
  if (secret.type === 'kubernetes.io/service-account-token') throw invalid('holds a token for this cluster');
  const values = new Map(Object.entries(secret.data ?? {}).map(([key, value]) => [key, decodeValue(value)]));
  const headers: Record<string, string> = {};
  const tls: { ca?: string; cert?: string; key?: string } = {};
  for (const [key, value] of values) {
    if (Object.hasOwn(tlsKeys, key)) tls[tlsKeys[key as keyof typeof tlsKeys]] = value;
    else if (key.startsWith(HEADER_PREFIX)) headers[key.slice(HEADER_PREFIX.length).toLowerCase()] = value;
    else if (!otherKeys.includes(key))
      throw invalid(
        `has the unknown key ${key}; use ${[...otherKeys, ...Object.keys(tlsKeys)].join(', ')} or header.NAME`,
      );
  }
  if (values.has('username') !== values.has('password')) throw invalid('needs both username and password');
  if (values.has('tls.crt') !== values.has('tls.key')) throw invalid('needs both tls.crt and tls.key');
  const basic = Buffer.from(`${values.get('username')}:${values.get('password')}`).toString('base64');
  const authorizations = [
    values.has('username') && `Basic ${basic}`,
    values.has('token') && `Bearer ${values.get('token')}`,
    values.has('apiKey') && `ApiKey ${values.get('apiKey')}`,
    headers['authorization'],
  ].filter((value) => typeof value === 'string');
  if (authorizations.length > 1) throw invalid('may have only one of username, token, apiKey and header.Authorization');
  if (authorizations[0] !== undefined) headers['authorization'] = authorizations[0];
  for (const [header, value] of Object.entries(headers)) {
    if (header === '' || RESERVED_HEADERS.test(header)) throw invalid(`may not set the header "${header}"`);
    if (/[^ -~]/.test(value)) throw invalid(`has a value for the header ${header} that is not one line of ASCII`);
  }
  return { headers, tls };
}

/** A value from a file often has a byte order mark or a final line break. */
const decodeValue = (base64: string): string =>
  Buffer.from(base64, 'base64')
    .toString()
    .replace(/^\ufeff/, '')
    .replace(/\r?\n$/, '');
