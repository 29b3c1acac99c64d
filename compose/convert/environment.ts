/** Passes variables through a Secret. Unlike the values of `env`, its values are never expanded. */
import { configMapKey, envVarName } from '../../schemas/meta/names.js';
import type { Container } from '../../schemas/meta/object.js';
import type { KeyPath, Service } from '../project.js';
import { FILE_BYTES_MAX, type Manifest } from './conversion.js';
import { hashOf } from '../../schemas/stacks/object-names.js';
import { manifestOf, nonEmpty, type ServiceScope, sortedEntries } from './scope.js';

export interface Environment extends Pick<Container, 'env' | 'envFrom'> {
  readonly secret?: Manifest;
}

const isSecretKey = (name: string): boolean => configMapKey(name).length === 0;
const keyOf = (name: string): string => (isSecretKey(name) ? name : `variable-${hashOf(name, 16)}`);

export function environmentOf(
  scope: ServiceScope,
  secretName: string,
  variables: Service['environment'],
  path: KeyPath,
): Environment {
  const { notices } = scope;
  const entries = sortedEntries(variables).flatMap(([name, value]) => {
    if (value === null) return [];
    const error = envVarName(name)[0] ?? (value.includes('\0') && 'a value cannot contain a NUL character');
    return error
      ? (notices.refuse('invalid-value', [...path, name], error) ?? [])
      : { name, bytes: Buffer.from(value) };
  });
  if (entries.length === 0) return {};
  if (entries.reduce((sum, { name, bytes }) => sum + name.length + bytes.length, 0) > FILE_BYTES_MAX)
    return notices.refuse('too-many', path, '1 MB of variables') ?? {};

  const data = Object.fromEntries(entries.map(({ name, bytes }) => [keyOf(name), bytes.toString('base64')]));
  const secret = manifestOf(scope, 'Secret', secretName, { type: 'Opaque', data });
  if (entries.every(({ name }) => isSecretKey(name))) return { secret, envFrom: [{ secretRef: { name: secretName } }] };
  // A name such as `Logging:Level` cannot be a key, and envFrom would also pass the key that stands in for it.
  const env = entries.map(({ name }) => ({
    name,
    valueFrom: { secretKeyRef: { name: secretName, key: keyOf(name) } },
  }));
  return { secret, env: nonEmpty(env) };
}
