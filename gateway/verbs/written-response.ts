/** Builds the responses to writes. */
import type { Written } from '../../schemas/messages/resource.js';
import type { ApiResponse } from '../api-request.js';
import { encodeResponse } from '../encode.js';
import { type Negotiated, negotiate } from '../negotiation.js';
import type { ResourceCall } from '../resource-call.js';
import { OBJECT_SHAPES, shapeEntry } from './get.js';
import { anonymousBindingWarnings } from '../access/anonymous-bindings.js';
import { RBAC_GROUP } from '../../schemas/kinds/access/role.js';

/** Call before the write, so that a request that gets a 406 changes nothing. Throws NotAcceptableError. */
export function negotiateWrite(call: ResourceCall): Negotiated {
  return negotiate(call.request, call.query.get('pretty'), OBJECT_SHAPES);
}

/** Adds the write's warnings to the response. */
export function withWriteWarnings(call: ResourceCall, written: Written): Written {
  for (const warning of written.warnings) call.warnings.push(warning);
  if (call.definition.group === RBAC_GROUP && call.request.method !== 'DELETE')
    call.warnings.push(...anonymousBindingWarnings(written.stored.object, call.deps.anonymous));
  return written;
}

/** Responds with the stored object in the negotiated shape. */
export function writtenResponse(
  call: ResourceCall,
  status: number,
  written: Written,
  negotiated: Negotiated,
): ApiResponse | Promise<ApiResponse> {
  return encodeResponse(status, shapeEntry(call, withWriteWarnings(call, written).stored, negotiated), negotiated);
}
