/**
 * /troupe/v1/faults. The gateway checks only RBAC. Whether a fault needs `--allow-chaos` is up to the process that
 * would suffer it.
 */
import { ClusterFaults } from '../../../runtime/admin/cluster-faults.js';
import { type ClearedFaults, parseFaultRequest } from '../../../schemas/chaos/faults-api.js';
import { readSettings } from '../../../schemas/encoding/yaml/read-settings.js';
import { BadRequestError, RequestEntityTooLargeError } from '../../../schemas/errors.js';
import type { ApiRequest, ApiResponse } from '../../api-request.js';
import { jsonResponse } from '../../respond.js';
import type { QueryCall } from '../query-call.js';
import { admitAdminCall } from './admin-call.js';

const BODY_BYTES_MAX = 8_192;

export async function createFault(call: QueryCall): Promise<ApiResponse> {
  const { hosts, channel } = await admitAdminCall(call);
  const { request, deps } = call;
  const body = readBody(request);
  const { fault, choice = deps.random.next() } = parseFaultRequest(body);
  request.audit?.recordRequestObject(body);
  // Annotations are logged at the Metadata level too, which omits the body.
  request.audit?.annotate('troupe.dev/fault', JSON.stringify(body));
  const result = await new ClusterFaults(hosts, channel).inject(fault, { next: () => choice });
  request.audit?.annotate('troupe.dev/fault-target', `${result.target} ${result.name}`);
  return jsonResponse(201, result);
}

export async function listFaults(call: QueryCall): Promise<ApiResponse> {
  const { hosts, channel } = await admitAdminCall(call);
  return jsonResponse(200, await new ClusterFaults(hosts, channel).status());
}

export async function clearFaults(call: QueryCall): Promise<ApiResponse> {
  const { hosts, channel } = await admitAdminCall(call);
  return jsonResponse(200, { messages: await new ClusterFaults(hosts, channel).clear() } satisfies ClearedFaults);
}

function readBody({ body = new Uint8Array() }: ApiRequest): unknown {
  if (body.length > BODY_BYTES_MAX) throw new RequestEntityTooLargeError(`limit is ${BODY_BYTES_MAX}`);
  try {
    return readSettings(body);
  } catch (error) {
    throw new BadRequestError(`the body is not valid JSON or YAML: ${(error as Error).message}`);
  }
}
