/** Creates the built-in provisioner's StorageClass when a cluster first starts. */
import { builtInStorageClass } from '../../../schemas/kinds/storage/directory-volumes.js';
import { isDefaultClass } from '../../../schemas/kinds/storage/storage-class.js';
import type { StorageClass } from '../../../schemas/meta/object.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import type { SnapshotStore } from '../../../runtime/snapshots/snapshot-store.js';
import type { View } from '../../../runtime/views/view.js';
import { createClassOnce } from '../built-in-class.js';
import { classesView } from './volume-views.js';

const RECORD = 'cluster/default-storage-class';

export class DefaultClassController implements Controller {
  readonly name = 'default-storage-class-controller';
  readonly concurrency = 1;
  #classes!: View<StorageClass>;

  constructor(private readonly records: Pick<SnapshotStore, 'getRecord' | 'putRecordIfAbsent'>) {}

  async start({ views, enqueue }: ControllerContext): Promise<void> {
    this.#classes = await views.of(classesView);
    enqueue(builtInStorageClass(true).metadata.name);
  }

  async reconcile(_: string, client: ResourceClient): Promise<Outcome> {
    const [records, classes] = [this.records, this.#classes];
    await createClassOnce(
      { records, record: RECORD, classes, isDefault: isDefaultClass, classOf: builtInStorageClass },
      client,
    );
    return done;
  }
}
