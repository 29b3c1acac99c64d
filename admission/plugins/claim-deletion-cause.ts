/**
 * Notes on a built-in volume who deletes its claim, so that the trash can show it. Only the request knows this, and the
 * claim may be gone before any controller sees it terminate.
 */
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import type { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import type { Originator, ResourceClient } from '../../runtime/writes/resource-client.js';
import { NotFoundError } from '../../schemas/errors.js';
import { CLAIM_DELETION, type DeletionCause, isUnrequested } from '../../schemas/kinds/storage/deletion-reasons.js';
import { directoryOfVolume } from '../../schemas/kinds/storage/directory-volumes.js';
import type { PersistentVolume, PersistentVolumeClaim } from '../../schemas/meta/object.js';
import { withState } from '../../schemas/meta/state-annotations.js';

const VOLUMES = 'persistentvolumes';
const SERVICE_ACCOUNT = 'system:serviceaccount:';
const MEMBER_AGENT = 'troupe-federation';
/** With a service account's token, these are still run by a person or a script, and not by an operator. */
const USER_TOOLS = /^(kubectl|troupe-k|troupe-dashboard|k9s|headlamp|hashicorp|terraform)\b/i;

export function causeOfDeletion(originator: Originator, claim: PersistentVolumeClaim): DeletionCause {
  const { username, userAgent = '' } = originator;
  if (/^helm\b/i.test(userAgent))
    return { reason: claim.metadata.annotations?.['helm.sh/hook'] ? 'DeletedAsHook' : 'DeletedByHelm' };
  if (userAgent === MEMBER_AGENT) return { reason: 'DeletedByController', controller: MEMBER_AGENT };
  const isOperator = username.startsWith(SERVICE_ACCOUNT) && !USER_TOOLS.test(userAgent);
  if (originator.class === 'user' && !isOperator) return { reason: 'DeletedByUser' };
  return { reason: 'DeletedByController', controller: username.split(':').at(-1) };
}

export const claimDeletionCause = (lookup: ObjectLookup): AdmissionPlugin => ({
  name: 'ClaimDeletionCause',
  handles: ({ definition, operation }) => operation === 'DELETE' && definition.type === 'persistentvolumeclaims',
  reserve: ({ oldObject, originator, dryRun }, cluster) => ({
    async acquire() {
      const claim = oldObject as PersistentVolumeClaim;
      if (dryRun || claim.metadata.deletionTimestamp || !claim.spec.volumeName) return undefined;
      const namespace = await lookup.find('namespaces', claim.metadata.namespace ?? '');
      // The garbage collector may reach a claim before the namespace controller does.
      const cause: DeletionCause = namespace?.ties.deletionTimestamp
        ? { reason: 'NamespaceDeleted' }
        : causeOfDeletion(originator, claim);
      await noteCause(cluster, claim, cause).catch((error: unknown) => {
        // A controller tries again. A user must be able to delete a claim even while the store is full.
        if (isUnrequested(cause) && !(error instanceof NotFoundError)) throw error;
      });
      return undefined;
    },
    async settle() {}, // After a failure, the next deletion replaces the note.
  }),
});

async function noteCause(cluster: ResourceClient, claim: PersistentVolumeClaim, cause: DeletionCause): Promise<void> {
  const volume = (await cluster.read(VOLUMES, claim.spec.volumeName!))?.object as PersistentVolume | undefined;
  if (!volume || !directoryOfVolume(volume) || volume.spec.claimRef?.uid !== claim.metadata.uid) return;
  await cluster.update<PersistentVolume>(VOLUMES, volume.metadata.name, volume.metadata.uid, (stored) => ({
    ...stored,
    metadata: withState(stored.metadata, { [CLAIM_DELETION]: JSON.stringify(cause) }),
  }));
}
