/**
 * StoredVersions: a CRD keeps a version, and its conversion webhook, while objects need them. Kubernetes trusts
 * `status.storedVersions` for that, which a migration that has missed objects trims all the same.
 */
import type { CacheEntry, ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { AdmissionPlugin, AdmissionRequest } from '../../runtime/writes/admission-plugin.js';
import { customKinds } from '../../schemas/custom/custom-kinds.js';
import { CRD_TYPE, type CustomResourceDefinition } from '../../schemas/custom/definition.js';
import {
  describeStored,
  fieldsLostWithoutWebhook,
  hasConversionWebhook,
  isRecordedVersion,
  MIGRATION_ADVICE,
  storedVersionOf,
} from '../../schemas/custom/stored-versions.js';
import { type FieldError, InvalidError } from '../../schemas/errors.js';
import { forbidden } from '../../schemas/meta/field-errors.js';

type Definition = CustomResourceDefinition;

const hasVersion = ({ spec }: Definition, version: string): boolean =>
  spec.versions.some(({ name }) => name === version);

function findVersionError(entries: readonly CacheEntry[], dropped: readonly string[]): FieldError[] {
  const left = entries.filter((entry) => dropped.includes(storedVersionOf(entry)));
  if (left.length === 0) return [];
  return [forbidden('spec.versions', `cannot remove a version while ${describeStored(left)}; ${MIGRATION_ADVICE}`)];
}

function findWebhookError(entries: readonly CacheEntry[], next: Definition): FieldError[] {
  const stored = customKinds(next).find(({ conversion }) => !conversion)!;
  const lostIn = ({ object }: CacheEntry): readonly string[] => fieldsLostWithoutWebhook(object, stored);
  const left = entries.filter((entry) => storedVersionOf(entry) !== stored.version && lostIn(entry).length > 0);
  if (left.length === 0) return [];
  const loss = `${describeStored(left)} and would lose ${lostIn(left[0]!)[0]}`;
  return [forbidden('spec.conversion.strategy', `cannot remove the webhook while ${loss}; ${MIGRATION_ADVICE}`)];
}

async function check({ definition, object, oldObject, warnings }: AdmissionRequest, caches: ResourceCaches) {
  const [next, previous] = [object as Definition, oldObject as Definition];
  const dropped = previous.spec.versions.map(({ name }) => name).filter((name) => !hasVersion(next, name));
  const trimmed = previous.status?.storedVersions?.filter((name) => !isRecordedVersion(next, name)) ?? [];
  const dropsWebhook = hasConversionWebhook(previous) && !hasConversionWebhook(next);
  if (dropped.length + trimmed.length === 0 && !dropsWebhook) return;
  const { name } = next.metadata;
  const entries = await listFresh(caches, name);
  const errors = [...findVersionError(entries, dropped), ...(dropsWebhook ? findWebhookError(entries, next) : [])];
  if (errors.length > 0) throw new InvalidError({ ...definition, name }, errors);
  const left = entries.filter((entry) => trimmed.includes(storedVersionOf(entry)));
  if (left.length > 0) warnings.push(`status.storedVersions: ${describeStored(left)}; ${MIGRATION_ADVICE}`);
}

/** Rejects if the objects cannot be read, which denies the change. */
async function listFresh(caches: ResourceCaches, type: string): Promise<readonly CacheEntry[]> {
  const { cache, release } = caches.borrow(type);
  try {
    await (await cache).fresh();
    return (await cache).list();
  } finally {
    release();
  }
}

export const storedVersionsPlugin = (caches: ResourceCaches): AdmissionPlugin => ({
  name: 'StoredVersions',
  handles: ({ definition, operation }) => definition.type === CRD_TYPE && operation === 'UPDATE',
  ignoresUpdate: ({ mayChange }) => !mayChange('spec') && !mayChange('status', 'storedVersions'),
  // A bundled CRD is taken over only while it holds none of the user's objects.
  check: (request) => (request.options.isTakeover ? undefined : check(request, caches)),
});
