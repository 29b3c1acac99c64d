/** Creates a built-in class once in a cluster's lifetime, so that deleting it or changing the default is permanent. */
import type { Draft, ResourceClient } from '../../runtime/writes/resource-client.js';
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import type { View } from '../../runtime/views/view.js';
import { isAlreadyExists } from './write-errors.js';

export interface BuiltInClassSpec<Item> {
  readonly records: Pick<SnapshotStore, 'getRecord' | 'putRecordIfAbsent'>;
  /** Name of the record that marks the class as created. */
  readonly record: string;
  /** All classes of its kind. */
  readonly classes: View<Item>;
  readonly isDefault: (item: Item) => boolean;
  readonly classOf: (isDefault: boolean) => Draft;
}

/** If the cluster already has a default class, the built-in class is created as non-default. */
export async function createClassOnce<Item>(spec: BuiltInClassSpec<Item>, client: ResourceClient): Promise<void> {
  const { records, record, classes, isDefault, classOf } = spec;
  if (await records.getRecord(record)) return;
  await classes.fresh();
  const made = classOf(!Array.from(classes.all()).some(([, item]) => isDefault(item)));
  await client.create(classes.type, made).catch((error: unknown) => {
    if (!isAlreadyExists(error)) throw error;
  });
  await records.putRecordIfAbsent(record, Buffer.from(made.metadata.name ?? ''));
}
