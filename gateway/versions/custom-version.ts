/**
 * A served version of a custom resource. Objects are converted as the CRD specifies, then pruned and defaulted with
 * this version's schema.
 */
import type { CustomType } from '../../runtime/kinds/custom-type.js';
import {
  type Convert,
  webhookConversion,
  type WebhookDependencies,
} from '../../runtime/webhooks/webhook-conversion.js';
import type { CacheEntry } from '../../runtime/views/resource-cache.js';
import {
  fieldsLostWithoutWebhook,
  hasConversionWebhook,
  isRecordedVersion,
  storedVersionOf,
} from '../../schemas/custom/stored-versions.js';
import { InvalidError } from '../../schemas/errors.js';
import { forbidden } from '../../schemas/meta/field-errors.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { apiVersionOf } from '../../schemas/meta/group-version.js';
import { type KubeObject, keyOfObject } from '../../schemas/meta/object.js';
import type { Version } from './version.js';

/** Conversion strategy None. */
const withApiVersion: Convert = async (objects, apiVersion) => objects.map((object) => ({ ...object, apiVersion }));

export function customVersion(definition: KindDefinition, type: CustomType, deps: WebhookDependencies): Version {
  const { stored } = type;
  const isByWebhook = hasConversionWebhook(type.definition);
  const convert = isByWebhook ? webhookConversion(type.definition, deps) : withApiVersion;
  const converted = (objects: readonly KubeObject[], apiVersion: string) =>
    objects.every((object) => object.apiVersion === apiVersion)
      ? Promise.resolve(objects)
      : convertedParts(objects, apiVersion, convert);
  const apiVersions = type.definition.spec.versions.map(({ name }) => apiVersionOf({ ...stored, version: name }));
  const kindIn = (apiVersion: string) =>
    apiVersions.includes(apiVersion) ? stored.custom!.kindIn(apiVersion) : undefined;
  return {
    definition,
    isJudged: true,
    versions: isByWebhook ? { kindIn, convert: converted } : undefined,
    convert: async (objects) =>
      (await converted(objects, apiVersionOf(definition))).map((object) => asDefined(object, definition)),
    async stored(object) {
      if (!isByWebhook) checkRewrite((await deps.caches.of(stored.type)).get(keyOfObject(object)), type);
      return asDefined((await converted([object], apiVersionOf(stored)))[0]!, stored);
    },
  };
}

/**
 * An object that a migration has missed may have lost its version or its webhook since. Its renamed fields are then
 * hidden, and a write would erase them for good. Throws InvalidError, unless the object is being deleted anyway.
 */
function checkRewrite(entry: CacheEntry | undefined, { definition, stored }: CustomType): void {
  if (!entry || entry.ties.deletionTimestamp) return;
  const version = storedVersionOf(entry);
  if (version === stored.version || isRecordedVersion(definition, version)) return;
  const [lost] = fieldsLostWithoutWebhook(entry.object, stored);
  if (lost === undefined) return;
  const cause = `the object is still stored in ${version}, and a write would erase this field`;
  const fix = `restore ${version} and its conversion webhook in the CRD and migrate, or delete the object`;
  throw new InvalidError({ ...stored, name: entry.name }, [forbidden(lost, `${cause}; ${fix}`)]);
}

/** Converts only the objects that have another apiVersion. */
async function convertedParts(
  objects: readonly KubeObject[],
  apiVersion: string,
  convert: Convert,
): Promise<readonly KubeObject[]> {
  const others = objects.filter((object) => object.apiVersion !== apiVersion);
  const converted = await convert(others, apiVersion);
  let next = 0;
  return objects.map((object) => (object.apiVersion === apiVersion ? object : converted[next++]!));
}

/** Prunes and defaults an object with the current schema. Returns the same object if nothing changes. */
export function asDefined(object: KubeObject, definition: KindDefinition): KubeObject {
  const known = definition.custom!.prune(object).object;
  const filled = { ...known };
  definition.applyDefaults(filled);
  return isSame(filled, object) ? object : filled;
}

/** A shallow comparison is enough, because unchanged fields keep their identity. */
function isSame(a: KubeObject, b: KubeObject): boolean {
  const names = Object.keys(a);
  return names.length === Object.keys(b).length && names.every((name) => a[name] === b[name]);
}
