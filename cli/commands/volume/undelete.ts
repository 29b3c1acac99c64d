/** `troupe volume undelete`: creates the claim again as the user, and waits until it is bound. Safe to repeat. */
import { setTimeout as sleep } from 'node:timers/promises';
import { findObject } from '../../../client/find-object.js';
import { withClient } from '../../../client/with-client.js';
import { HUB_ONLY_ANNOTATION } from '../../../schemas/federation/federated-namespace.js';
import { COPY_OF_ANNOTATION } from '../../../schemas/federation/site-copies.js';
import { WORK_ANNOTATION } from '../../../schemas/federation/work.js';
import { SELECTED_NODE } from '../../../schemas/kinds/storage/volume-annotations.js';
import {
  DELETED_VOLUMES_PATH,
  type DeletedVolume,
  UNDELETE,
  undeletedName,
} from '../../../schemas/messages/deleted-volumes.js';
import type { PersistentVolumeClaim } from '../../../schemas/meta/object.js';
import { type DeletedClaimOptions, findDeleted, queryOf } from '../../cluster/deleted-volumes.js';
import { followUpLine } from '../../../server/process/command-line.js';
import { stdout } from '../../../server/process/terminal.js';

interface UndeleteOptions extends DeletedClaimOptions {
  readonly fromDeletedNamespace?: boolean;
  readonly timeout: number;
}

const POLL_MS = 250;

export async function undelete(key: string, options: UndeleteOptions): Promise<void> {
  await withClient(options, async (client) => {
    const deleted = await findDeleted(client, key, options);
    const { node, namespace, claim, volume } = deleted;
    const claims = `/api/v1/namespaces/${namespace}/persistentvolumeclaims`;
    const path = `${claims}/${claim}`;
    const existing = await findObject<PersistentVolumeClaim>(client, path);
    if (existing && (existing.metadata.deletionTimestamp || existing.spec.volumeName !== undeletedName(volume)))
      throw new Error(
        `cannot undelete ${key}: a claim of that name exists. Scale its workload to 0, run \`${followUpLine('k', ['delete', 'pvc', '-n', namespace, claim])}\`, and repeat this command with --volume ${volume}${recreationAdviceOf(existing)}`,
      );
    const body = claimOf(deleted);
    if (deleted.isFromDeletedNamespace) {
      if (
        !(options.fromDeletedNamespace || deleted.isUnknown) ||
        !(await findObject(client, `/api/v1/namespaces/${namespace}`))
      )
        throw new Error(
          `cannot undelete ${key}: it is from a deleted namespace. Create the namespace ${namespace} if it is missing, and use --from-deleted-namespace to give the data to its users`,
        );
      if (!existing) await client.json('POST', claims, { body, query: { dryRun: 'All' } });
      await client.json('POST', DELETED_VOLUMES_PATH, { query: queryOf(deleted) });
    }
    if (!existing) await client.json('POST', claims, { body });
    // Otherwise this command would own the fields, and Helm's next server-side apply would conflict with it.
    const managedFields = deleted.metadata?.managedFields ?? [];
    if (managedFields.length > 0)
      await client.json('PATCH', path, {
        body: { metadata: { managedFields } },
        contentType: 'application/merge-patch+json',
      });
    const deadlineMs = performance.now() + options.timeout;
    while ((await client.get<PersistentVolumeClaim>(path)).status?.phase !== 'Bound') {
      if (performance.now() > deadlineMs)
        throw new Error(
          `timed out waiting for ${key} to be bound. The cluster keeps trying; see \`kubectl describe pvc -n ${namespace} ${claim}\``,
        );
      await sleep(POLL_MS);
    }
    stdout.line(`Undeleted ${key} on node ${node}.`);
  });
}

/** A site's copy and a member's claim return as soon as they are deleted. */
function recreationAdviceOf({ metadata: { namespace, annotations = {} } }: PersistentVolumeClaim): string {
  const original = annotations[COPY_OF_ANNOTATION];
  if (original)
    return `. Its original would recreate it, so first run \`${followUpLine('k', ['delete', 'pvc', '-n', namespace!, original, '--cascade=orphan'])}\`, and apply that claim again at the end`;
  return annotations[WORK_ANNOTATION]
    ? `. The hub would recreate it, so annotate it there with ${HUB_ONLY_ANNOTATION}=true until you have finished`
    : '';
}

/** Without owner references, because the garbage collector would delete the claim again. */
function claimOf(deleted: DeletedVolume): object {
  const { node, volume, metadata, storageClassName, accessModes = ['ReadWriteOnce'], capacity = '1Gi' } = deleted;
  const annotations = { ...metadata?.annotations, [SELECTED_NODE]: node, [UNDELETE]: `${node}/${volume}` };
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: deleted.claim, labels: metadata?.labels, annotations },
    spec: {
      storageClassName,
      accessModes,
      resources: { requests: { storage: capacity } },
      volumeName: undeletedName(volume),
    },
  };
}
