/** DELETE of one object. */
import type { Status } from '../../schemas/errors.js';
import { RETURNS_DELETED_OBJECT } from '../../schemas/meta/delete-responses.js';
import type { Written } from '../../schemas/messages/resource.js';
import type { ApiResponse } from '../api-request.js';
import { encodeResponse } from '../encode.js';
import { keyOfCall, type ResourceCall } from '../resource-call.js';
import { deleteMessageOf, deleteOptionsOf } from './delete-options.js';
import { negotiateWrite, withWriteWarnings, writtenResponse } from './written-response.js';

function successStatus({ definition, path }: ResourceCall, { stored }: Written): Status {
  const { group, plural } = definition;
  const details = {
    name: path.name as string,
    ...(group ? { group } : {}),
    kind: plural,
    uid: stored.object.metadata.uid,
  };
  return { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Success', details };
}

const isDelayed = ({ result, stored }: Written): boolean =>
  result === 'dry-run' ? stored.object.metadata.deletionTimestamp !== undefined : result !== 'deleted';

/**
 * Responds with the object if a grace period or finalizers delay its removal. Otherwise most types respond with a
 * Status that has the object's UID.
 */
export async function deleteOne(call: ResourceCall): Promise<ApiResponse> {
  const negotiated = negotiateWrite(call);
  const options = deleteOptionsOf(call);
  const written = await call.client.delete(call.definition.type, keyOfCall(call), deleteMessageOf(call, options));
  // 202 means accepted, but not done yet. Only clients that use the old option `orphanDependents` get it.
  if (isDelayed(written))
    return writtenResponse(call, options.orphanDependents === false ? 202 : 200, written, negotiated);
  if (RETURNS_DELETED_OBJECT.has(call.definition.type)) return writtenResponse(call, 200, written, negotiated);
  const status = Buffer.from(`${JSON.stringify(successStatus(call, withWriteWarnings(call, written)))}\n`);
  return encodeResponse(200, status, { ...negotiated, shape: 'object' });
}
