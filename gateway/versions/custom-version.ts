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
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { apiVersionOf } from '../../schemas/meta/group-version.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { Version } from './version.js';

/** Conversion strategy None. */
const withApiVersion: Convert = async (objects, apiVersion) => objects.map((object) => ({ ...object, apiVersion }));

export function customVersion(definition: KindDefinition, type: CustomType, deps: WebhookDependencies): Version {
  const { stored } = type;
  const isByWebhook = type.definition.spec.conversion?.strategy === 'Webhook';
  const convert = isByWebhook ? webhookConversion(type.definition, deps) : withApiVersion;
  const converted = (objects: readonly KubeObject[], apiVersion: string) =>
    objects.every((object) => object.apiVersion === apiVersion)
      ? Promise.resolve(objects)
      : convertedParts(objects, apiVersion, convert);
  return {
    definition,
    isJudged: true,
    convert: async (objects) =>
      (await converted(objects, apiVersionOf(definition))).map((object) => asDefined(object, definition)),
    stored: async (object) => asDefined((await converted([object], apiVersionOf(stored)))[0]!, stored),
  };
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
