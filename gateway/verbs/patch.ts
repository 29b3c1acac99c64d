/** PATCH: the object's actor applies the patch. */
import { APPLY } from '../../schemas/encoding/read-patch.js';
import type { WriteTarget, Written } from '../../schemas/messages/resource.js';
import type { ApiResponse } from '../api-request.js';
import { decodePatch, mediaTypeOf } from '../request-body.js';
import { keyOfCall, type ResourceCall } from '../resource-call.js';
import { applyAs } from './apply.js';
import { fieldManagerOf, writeOptionsOf } from './write-options.js';
import { negotiateWrite, writtenResponse } from './written-response.js';

/** Sends the patch to the object's actor. The caller builds the response. */
export function patchTo(call: ResourceCall, target: WriteTarget): Promise<Written> {
  const options = writeOptionsOf(call.query, 'PatchOptions');
  const patch = decodePatch(call.request, call.definition);
  const message = {
    ...patch,
    ...options,
    fieldManager: fieldManagerOf(call),
    target,
    ...(call.isTakeover && { isTakeover: true }),
  };
  return call.client.patch(call.definition.type, keyOfCall(call), message);
}

/** Handles a PATCH of the object, or of the subresource that `target` names. */
export async function patchAs(call: ResourceCall, target: WriteTarget): Promise<ApiResponse> {
  if (mediaTypeOf(call.request) === APPLY) return applyAs(call, target);
  const negotiated = negotiateWrite(call);
  const written = await patchTo(call, target);
  return writtenResponse(call, written.result === 'created' ? 201 : 200, written, negotiated);
}

export const patch = (call: ResourceCall) => patchAs(call, '');
