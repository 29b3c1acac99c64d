/** Finds the custom resources that are stored in an earlier version of their CRD. Pure. */
import type { KindDefinition } from '../kinds/kind.js';
import { readApiVersion } from '../meta/canonical.js';
import type { KubeObject } from '../meta/object.js';
import type { CustomResourceDefinition } from './definition.js';

interface Stored {
  readonly key: string;
  readonly bytes: Uint8Array;
}

export const MIGRATION_ADVICE = 'migrate them with a StorageVersionMigration, or by writing each one unchanged';

/** Returns the version without its group. */
export const storedVersionOf = ({ bytes }: Stored): string => readApiVersion(bytes).split('/').at(-1)!;

/** Whether the CRD's status admits that objects may be stored in the version. */
export const isRecordedVersion = ({ status }: CustomResourceDefinition, version: string): boolean =>
  status?.storedVersions?.includes(version) ?? false;

export const hasConversionWebhook = ({ spec }: CustomResourceDefinition): boolean =>
  spec.conversion?.strategy === 'Webhook';

/** The paths of the fields that a conversion to `stored` without a webhook drops. */
export const fieldsLostWithoutWebhook = (object: KubeObject, stored: KindDefinition): readonly string[] =>
  stored.custom!.prune(object).unknown;

/** Returns a phrase such as `3 objects, such as default/a, are stored in v1`. `entries` must not be empty. */
export function describeStored(entries: readonly Stored[]): string {
  const versions = [...new Set(entries.map(storedVersionOf))].join(' and ');
  const [{ key }, count] = [entries[0]!, entries.length];
  return `${count === 1 ? `the object ${key} is` : `${count} objects, such as ${key}, are`} stored in ${versions}`;
}
