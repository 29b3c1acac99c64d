/** Get and list for componentstatuses, which are static and not stored. */
import { NotFoundError } from '../../schemas/errors.js';
import { componentStatuses } from '../../schemas/kinds/core/component-status.js';
import type { ApiResponse } from '../api-request.js';
import { encodeResponse } from '../encode.js';
import { listResponse } from '../lists/list-response.js';
import { negotiate } from '../negotiation.js';
import { aboutCall, type ResourceCall } from '../resource-call.js';
import { OBJECT_SHAPES, shapeEntry } from './get.js';
import { LIST_SHAPES } from './list.js';
import { listOptionsOf } from '../lists/list-options.js';
import { unstoredEntry } from './unstored-entry.js';

const entries = componentStatuses.map(unstoredEntry);

export async function getComponentStatus(call: ResourceCall): Promise<ApiResponse> {
  const negotiated = negotiate(call.request, call.query.get('pretty'), OBJECT_SHAPES);
  const entry = entries.find(({ name }) => name === call.path.name);
  if (!entry) throw new NotFoundError(aboutCall(call));
  return encodeResponse(200, shapeEntry(call, entry, negotiated), negotiated);
}

export async function listComponentStatuses(call: ResourceCall): Promise<ApiResponse> {
  const negotiated = negotiate(call.request, call.query.get('pretty'), LIST_SHAPES);
  const { selection } = listOptionsOf(call);
  const chosen = entries.filter((entry) => selection.matches(entry));
  return listResponse(call, chosen, '{}', negotiated);
}
