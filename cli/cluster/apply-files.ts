/**
 * `apply`: creates or updates objects from manifests. It also maintains kubectl's last-applied-configuration
 * annotation, so that it can be used interchangeably with client-side `kubectl apply`.
 */
import { setLastApplied } from '../../schemas/apply/last-applied.js';
import { ServerError } from '../../client/cluster-client.js';
import { ManifestError, type ManifestTarget, targetOf } from '../../client/apply/manifest-target.js';
import { readManifests } from '../../server/process/read-manifests.js';
import { serverSideApply } from '../../client/apply/server-side-apply.js';
import type { ApiObject, Session } from '../../client/session.js';
import { stderr } from '../../server/process/terminal.js';

export interface ApplyOptions {
  readonly filename: readonly string[];
  readonly dryRun?: string;
  readonly namespace?: string;
}

export async function apply(session: Session, { filename, dryRun, namespace }: ApplyOptions): Promise<number> {
  const objects = await readManifests(filename);
  if (objects.length === 0) throw new Error('error: no objects passed to apply');
  let failed = 0;
  for (const object of objects) {
    try {
      const target = targetOf(session, object, namespace);
      const outcome = await serverSideApply(session, target, appliedAs(object, target), dryRun !== undefined);
      session.print(`${target.displayName} ${outcome}${dryRun ? ` (${dryRun} dry run)` : ''}`);
    } catch (error) {
      if (!(error instanceof ServerError || error instanceof ManifestError)) throw error;
      stderr.message(error.message);
      failed++;
    }
  }
  return failed > 0 ? 1 : 0;
}

/**
 * Builds the object to send, with the annotation. Drops `managedFields` so that `get -o yaml` output can be applied.
 */
function appliedAs(object: ApiObject, { namespace }: ManifestTarget): ApiObject {
  const { managedFields: _, annotations = {}, ...metadata } = object.metadata;
  const applied = { ...object, metadata: { ...metadata, annotations, ...(namespace ? { namespace } : {}) } };
  return setLastApplied(applied, applied);
}
