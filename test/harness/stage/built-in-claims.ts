/** Creates claims that are bound to built-in volumes, on a stage without controllers. */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { DIRECTORY_NODES, DIRECTORY_PROVISIONER } from '../../../schemas/kinds/storage/directory-volumes.js';
import { PROVISIONED_BY } from '../../../schemas/kinds/storage/volume-annotations.js';
import type { Stage } from './stage.js';

export const clientOf = ({ controlPlane }: Stage, component = 'test'): ResourceClient =>
  controlPlane.clientFor(component);

/** Its volume is `pv-NAME`, on the node `n`. */
export async function createBuiltInClaim(
  stage: Stage,
  key: string,
  storage = '1Gi',
  metadata: object = {},
): Promise<void> {
  const [namespace, name = ''] = key.split('/');
  const [client, accessModes] = [clientOf(stage), ['ReadWriteOnce']];
  const { stored } = await client.create('persistentvolumeclaims', {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { namespace, name, ...metadata },
    spec: { accessModes, resources: { requests: { storage } }, volumeName: `pv-${name}` },
  });
  const claimRef = { namespace, name, uid: stored.object.metadata.uid };
  await client.create('persistentvolumes', {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: `pv-${name}`, annotations: { [PROVISIONED_BY]: DIRECTORY_PROVISIONER, [DIRECTORY_NODES]: 'n' } },
    spec: { accessModes, capacity: { storage }, hostPath: { path: '/data' }, claimRef },
  });
}
