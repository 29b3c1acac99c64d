/** Gives a claim the deleted volume that it names (schemas/messages/deleted-volumes.ts). Every step is idempotent. */
import { storageClassOf } from '../../../schemas/kinds/pod/claim-spec.js';
import { UNDELETE, undeletedName } from '../../../schemas/messages/deleted-volumes.js';
import type { PersistentVolumeClaim } from '../../../schemas/meta/object.js';
import { dns1123Subdomain } from '../../../schemas/meta/names.js';
import type { NodeDirectories } from '../../../runtime/reconcile/node-directories.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { noteOf, readNamespaceUid } from './claim-note.js';
import { directoryOf, directoryVolume, findUnsupportedFeature } from './directory-volume.js';
import { VOLUMES } from './volume-views.js';

/** Throws with the cause. The node checks that the volume belonged to this claim and namespace. */
export async function undeleteVolume(
  claim: PersistentVolumeClaim,
  directories: Pick<NodeDirectories, 'undelete'>,
  client: ResourceClient,
): Promise<void> {
  const [nodeName = '', volume = ''] = claim.metadata.annotations?.[UNDELETE]?.split('/') ?? [];
  if ([nodeName, volume].some((part) => dns1123Subdomain(part).length > 0))
    throw new Error(`the annotation ${UNDELETE} must have the form NODE/VOLUME`);
  const name = undeletedName(volume);
  if (claim.spec.volumeName !== name) throw new Error(`spec.volumeName must be ${JSON.stringify(name)}`);
  const problem = findUnsupportedFeature(claim);
  if (problem) throw new Error(problem);
  if (await client.read(VOLUMES, name)) return;
  const node = (await client.read('nodes', nodeName))?.object;
  if (!node) throw new Error(`node ${JSON.stringify(nodeName)} does not exist`);
  const namespaceUid = await readNamespaceUid(claim, client);
  if (!namespaceUid) return;
  const requested = { storageClassName: storageClassOf(claim), capacity: claim.spec.resources?.requests?.['storage'] };
  const path = await directories.undelete(nodeName, { ...directoryOf(claim), volume, namespaceUid, ...requested });
  await client.create(VOLUMES, directoryVolume(claim, { name, node, path, annotations: noteOf(claim, namespaceUid) }));
}
