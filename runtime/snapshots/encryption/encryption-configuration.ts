/**
 * Parses and validates a Kubernetes EncryptionConfiguration (apiserver.config.k8s.io/v1), which specifies the types to
 * encrypt and their keys. Pure.
 */
import { FieldErrors } from './field-errors.js';
import type { KeyServiceConfig } from './kms/key-service.js';
import { parseKeyServiceConfig } from './kms/key-service-config.js';
import { validateNames, validateNoOverlap } from './resource-names.js';

const providerKinds = ['aescbc', 'aesgcm', 'secretbox', 'kms', 'identity'] as const;
export type ProviderKind = (typeof providerKinds)[number];

export interface EncryptionKey {
  readonly name: string;
  readonly secret: Buffer;
}

/** One provider of a rule. `identity` has no keys and stores plaintext. */
export interface EncryptionProvider {
  readonly kind: ProviderKind;
  readonly keys: readonly EncryptionKey[];
  /** For `kms` only: the plugin that holds the keys, which are not in the file. */
  readonly service?: KeyServiceConfig;
  /** Returns why the provider's keys may not be used for writing, or undefined if they may. */
  readonly writeBlocker?: () => string | undefined;
}

/** A list of resources and their providers. The first provider encrypts; all of them can decrypt. */
export interface EncryptionRule {
  /** For example `secrets`, `deployments.apps`, `*.`, `*.apps` or `*.*`. */
  readonly resources: readonly string[];
  readonly providers: readonly EncryptionProvider[];
}

const API_VERSION = 'apiserver.config.k8s.io/v1';
const KIND = 'EncryptionConfiguration';
const keyBytes = { aescbc: [16, 24, 32], aesgcm: [16, 24, 32], secretbox: [32] } as const;
/** A key's name is limited because it is prefixed to every stored object. */
const nameLengthMax = 253;

type Fields = Readonly<Record<string, unknown>>;

/** `document` is parsed YAML or JSON. Throws a ConfigurationError that lists every problem and contains no secrets. */
export function parseEncryptionConfiguration(document: unknown): readonly EncryptionRule[] {
  const errors = new FieldErrors();
  const fields = errors.fields(document, '', ['apiVersion', 'kind', 'resources']);
  const { apiVersion, kind } = fields;
  // The second form appeared in older Kubernetes documentation.
  const isKnown = (apiVersion === API_VERSION && kind === KIND) || (apiVersion === 'v1' && kind === 'EncryptionConfig');
  if (!isKnown) errors.add('kind', `must be ${KIND} with apiVersion ${API_VERSION}`);
  const resources = errors.list(fields['resources'], 'resources');
  if (resources.length === 0) errors.add('resources', 'Required value: at least one resources is required');
  const rules = resources.map((rule, i) => readRule(errors, rule, `resources[${i}]`));
  errors.throwIfAny();
  return rules;
}

function readRule(errors: FieldErrors, document: unknown, path: string): EncryptionRule {
  const fields = errors.fields(document, path, ['resources', 'providers']);
  const names = errors.list(fields['resources'], `${path}.resources`).map(String);
  if (names.length === 0) errors.add(`${path}.resources`, `Required value: at least one ${path}.resources is required`);
  validateNoOverlap(errors, names, `${path}.resources`);
  validateNames(errors, names, `${path}.resources`);
  const providers = errors.list(fields['providers'], `${path}.providers`);
  if (providers.length === 0)
    errors.add(`${path}.providers`, `Required value: at least one ${path}.providers is required`);
  return {
    resources: names,
    providers: providers.map((provider, i) => readProvider(errors, provider, `${path}.providers[${i}]`)),
  };
}

function readProvider(errors: FieldErrors, document: unknown, path: string): EncryptionProvider {
  const fields = errors.fields(document, path, providerKinds);
  const [kind, ...more] = providerKinds.filter((known) => known in fields);
  if (more.length > 0)
    errors.add(path, 'more than one provider specified in a single element, should split into different list elements');
  if (!kind) {
    errors.add(path, `must specify one provider: ${providerKinds.join(', ')}`);
    return { kind: 'identity', keys: [] };
  }
  if (kind === 'identity') return { kind, keys: [] };
  if (kind === 'kms') return { kind, keys: [], service: parseKeyServiceConfig(errors, fields[kind], `${path}.kms`) };
  return { kind, keys: readKeys(errors, fields[kind], `${path}.${kind}`, keyBytes[kind]) };
}

function readKeys(errors: FieldErrors, document: unknown, path: string, sizes: readonly number[]): EncryptionKey[] {
  const keys = errors.list(errors.fields(document, path, ['keys'])['keys'], `${path}.keys`);
  if (keys.length === 0) errors.add(`${path}.keys`, 'Required value: at least one keys is required');
  return keys.map((key, i) =>
    readKey(errors, errors.fields(key, `${path}.keys[${i}]`, ['name', 'secret']), `${path}.keys[${i}]`, sizes),
  );
}

function readKey(errors: FieldErrors, fields: Fields, path: string, sizes: readonly number[]): EncryptionKey {
  const { name, secret } = fields;
  if (typeof name !== 'string' || name === '')
    errors.add(`${path}.name`, 'Required value: name is a mandatory field for a key');
  else if (name.length > nameLengthMax) errors.add(`${path}.name`, `must have at most ${nameLengthMax} characters`);
  if (typeof secret !== 'string' || secret === '') {
    errors.add(`${path}.secret`, 'Required value: secret is a mandatory field for a key');
    return { name: '', secret: Buffer.alloc(0) };
  }
  const bytes = Buffer.from(secret, 'base64');
  if (bytes.toString('base64') !== secret.replaceAll(/[\r\n]/g, ''))
    errors.add(`${path}.secret`, 'Invalid value: "REDACTED": secrets must be base64 encoded');
  else if (!sizes.includes(bytes.length))
    errors.add(
      `${path}.secret`,
      `Invalid value: "REDACTED": secret is not of the expected length, got ${bytes.length}, expected one of [${sizes.join(' ')}]`,
    );
  return { name: String(name), secret: bytes };
}
