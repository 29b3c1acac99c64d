/** POST pods/eviction (policy/v1): a deletion that respects disruption budgets. */
import { builtInType } from '../../schemas/encoding/body-type.js';
import type { Status } from '../../schemas/errors.js';
import type { Evict } from '../../schemas/messages/resource.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { ApiResponse } from '../api-request.js';
import { decodeBody } from '../request-body.js';
import { keyOfCall, type ResourceCall } from '../resource-call.js';
import { jsonResponse } from '../respond.js';
import { type DeleteOptions, messageOf } from './delete-options.js';
import { checkReplacement } from './object-identity.js';
import { writeOptionsOf } from './write-options.js';

const SCHEMA = 'io.k8s.api.policy.v1.Eviction';
/**
 * Eviction is the only subresource body that Kubernetes accepts in two versions. Clients sent this one for years before
 * v1 existed.
 */
const FORMER_VERSIONS = ['policy/v1beta1'];
const SUCCESS: Status = { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Success', code: 201 };

export async function evict(call: ResourceCall): Promise<ApiResponse> {
  const { dryRun, fieldValidation } = writeOptionsOf(call.query, 'CreateOptions');
  const type = { ...builtInType(SCHEMA), formerVersions: FORMER_VERSIONS };
  const eviction = decodeBody(call, type, fieldValidation) as KubeObject & {
    deleteOptions?: DeleteOptions;
  };
  checkReplacement(call, eviction);
  const { preconditions, gracePeriodSeconds, dryRun: isDry } = messageOf(eviction.deleteOptions ?? {});
  const message: Evict = {
    preconditions,
    ...(gracePeriodSeconds === undefined ? {} : { gracePeriodSeconds }),
    dryRun: dryRun || isDry === true,
    reason: 'EvictionByEvictionAPI',
    message: 'Eviction API: evicting',
  };
  await call.client.evictWithinBudgets(keyOfCall(call), message, eviction);
  return jsonResponse(201, SUCCESS);
}
