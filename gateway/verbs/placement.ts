/**
 * GET pods/placement, a Troupe extension that explains why a pod runs on its node or is pending. The response is plain
 * JSON without a kind.
 */
import { NotFoundError } from '../../schemas/errors.js';
import type { ApiResponse } from '../api-request.js';
import { UnknownPathError } from '../http-errors.js';
import { aboutCall, keyOfCall, type ResourceCall } from '../resource-call.js';
import { jsonResponse } from '../respond.js';

export async function explainPlacement(call: ResourceCall): Promise<ApiResponse> {
  const { placements } = call.deps;
  if (!placements) throw new UnknownPathError();
  const { kind, ...explanation } = await placements.explain(keyOfCall(call));
  if (kind === 'absent') throw new NotFoundError(aboutCall(call));
  return jsonResponse(200, explanation);
}
