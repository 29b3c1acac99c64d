/** Parses and validates the `kms` provider of an EncryptionConfiguration. Pure. */
import { parseDuration } from '../../../../schemas/cel/values/time.js';
import type { FieldErrors } from '../field-errors.js';
import type { KeyServiceConfig } from './key-service.js';

const TIMEOUT = '3s';

export function parseKeyServiceConfig(errors: FieldErrors, document: unknown, path: string): KeyServiceConfig {
  const fields = errors.fields(document, path, ['apiVersion', 'name', 'endpoint', 'timeout', 'cachesize']);
  const { apiVersion = 'v1', name, endpoint, timeout = TIMEOUT, cachesize } = fields;
  if (apiVersion !== 'v2')
    errors.add(
      `${path}.apiVersion`,
      `unsupported apiVersion ${String(apiVersion)} for KMS provider, only v2 is supported`,
    );
  if (cachesize !== undefined) errors.add(`${path}.cachesize`, 'cachesize is not supported in v2');
  if (typeof name !== 'string' || !/^[^:/]{1,200}$/.test(name))
    errors.add(`${path}.name`, 'Required value: a name without ":" and "/" is mandatory for a provider');
  const socket = typeof endpoint === 'string' ? /^unix:\/\/(.+)$/.exec(endpoint)?.[1] : undefined;
  if (socket === undefined)
    errors.add(`${path}.endpoint`, 'Invalid value: must be a Unix socket, such as unix:///var/run/kms.sock');
  const duration = parseDuration(String(timeout));
  if (!duration || duration.nanos <= 0n) errors.add(`${path}.timeout`, 'Invalid value: should be a positive duration');
  return { name: String(name), socket: socket ?? '', timeoutMs: Number((duration?.nanos ?? 0n) / 1_000_000n) };
}
