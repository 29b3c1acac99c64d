/** Parses and validates the options of create, update and patch as Kubernetes does. */
import { type FieldError, InvalidError } from '../../schemas/errors.js';
import { forbidden, invalid, notSupported, required, tooLong } from '../../schemas/meta/field-errors.js';
import type { FieldValidation } from '../../schemas/messages/resource.js';
import { headerOf } from '../api-request.js';
import type { Query } from '../query.js';
import type { ResourceCall } from '../resource-call.js';

export interface WriteOptions {
  readonly dryRun: boolean;
  readonly fieldValidation: FieldValidation;
}

const FIELD_MANAGER_BYTES_MAX = 128;
const VALIDATIONS: readonly string[] = ['Ignore', 'Strict', 'Warn', ''];

/** Shared instances, so that only dry runs allocate an options object. */
const OPTIONS = {
  Strict: { dryRun: false, fieldValidation: 'Strict' },
  Warn: { dryRun: false, fieldValidation: 'Warn' },
  Ignore: { dryRun: false, fieldValidation: 'Ignore' },
} as const satisfies Record<FieldValidation, WriteOptions>;

function dryRunErrors(query: Query): FieldError[] {
  if (!query.has('dryRun')) return [];
  return query
    .all('dryRun')
    .filter((value) => value !== 'All' && value !== '')
    .map((value) => notSupported('dryRun', value, ['All']));
}

const printable = /^[\p{L}\p{M}\p{N}\p{P}\p{S} ]$/u;

function fieldManagerErrors(manager: string): FieldError[] {
  const errors: FieldError[] = [];
  if (Buffer.byteLength(manager) > FIELD_MANAGER_BYTES_MAX)
    errors.push(tooLong('fieldManager', '', FIELD_MANAGER_BYTES_MAX));
  let position = 0;
  for (const character of manager) {
    if (!printable.test(character)) {
      const code = `U+${character.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0')}`;
      errors.push(invalid('fieldManager', manager, `invalid character ${code} (at position ${position})`));
    }
    position += Buffer.byteLength(character);
  }
  return errors;
}

/** Caches the last User-Agent, since consecutive requests usually have the same one. */
let lastAgent = { header: '', manager: '' };

/** The name of the writer for managedFields: the one in the query, or else the User-Agent up to its first slash. */
export function fieldManagerOf({ query, request }: Pick<ResourceCall, 'query' | 'request'>): string {
  const manager = query.get('fieldManager');
  if (manager !== '') return manager;
  const header = headerOf(request, 'user-agent') ?? '';
  if (header !== lastAgent.header) lastAgent = { header, manager: managerOfAgent(header) };
  return lastAgent.manager;
}

function managerOfAgent(header: string): string {
  let manager = '';
  let bytes = 0;
  for (const character of header.slice(0, header.indexOf('/') >>> 0)) {
    if (!printable.test(character)) continue;
    bytes += Buffer.byteLength(character);
    if (bytes > FIELD_MANAGER_BYTES_MAX) break;
    manager += character;
  }
  return manager;
}

/** Validates the options that only PATCH has. */
function patchErrors(query: Query, isApply: boolean): FieldError[] {
  if (isApply) return query.get('fieldManager') === '' ? [required('fieldManager', 'is required for apply patch')] : [];
  return query.has('force') ? [forbidden('force', 'may not be specified for non-apply patch')] : [];
}

/** `kind` is CreateOptions, UpdateOptions or PatchOptions. Throws InvalidError. */
export function writeOptionsOf(query: Query, kind: string, isApply = false): WriteOptions {
  const validation = query.get('fieldValidation');
  const manager = query.get('fieldManager');
  const errors = kind === 'PatchOptions' ? patchErrors(query, isApply) : [];
  if (manager !== '') errors.push(...fieldManagerErrors(manager));
  errors.push(...dryRunErrors(query));
  if (!VALIDATIONS.includes(validation))
    errors.push(notSupported('fieldValidation', validation, ['Ignore', 'Strict', 'Warn']));
  if (errors.length > 0) throw new InvalidError({ group: 'meta.k8s.io', kind, name: '' }, errors);
  const options = OPTIONS[(validation || 'Warn') as FieldValidation];
  return query.has('dryRun') && query.all('dryRun').includes('All') ? { ...options, dryRun: true } : options;
}
