/** POST: decodes the object, creates it through the resource client and responds with the committed bytes. */
import { AlreadyExistsError, BadRequestError } from '../../schemas/errors.js';
import type { Draft } from '../../runtime/writes/resource-client.js';
import type { ApiResponse } from '../api-request.js';
import { createOrTakeOver, mayTakeOver } from '../offered/takeover.js';
import { decodeBody } from '../request-body.js';
import type { ResourceCall } from '../resource-call.js';
import { prepareNewIdentity } from './object-identity.js';
import { fieldManagerOf, writeOptionsOf } from './write-options.js';
import { negotiateWrite, writtenResponse } from './written-response.js';
import { prepareDefinition } from './definition-requests.js';
import { CRD_TYPE } from '../../schemas/custom/definition.js';

export async function create(call: ResourceCall): Promise<ApiResponse> {
  const negotiated = negotiateWrite(call);
  const options = writeOptionsOf(call.query, 'CreateOptions');
  const draft = decodeBody(call, call.definition, options.fieldValidation) as Draft;
  prepareNewIdentity(call, draft);
  if (call.definition.type === CRD_TYPE) await prepareDefinition(call, 'create', draft.metadata.name ?? '');
  const { resourceVersion } = draft.metadata;
  const write = { ...options, fieldManager: fieldManagerOf(call) };
  // In Kubernetes it is the storage that rejects this: after admission and validation, and so never in a dry run.
  if (resourceVersion && resourceVersion !== '0' && !options.dryRun) {
    await call.client.create(call.definition.type, draft, { ...write, dryRun: true }).catch((error: unknown) => {
      if (!(error instanceof AlreadyExistsError)) throw error;
    });
    throw new BadRequestError('resourceVersion should not be set on objects to be created');
  }
  const written = await (mayTakeOver(call, draft.metadata.name)
    ? createOrTakeOver(call, draft, write)
    : call.client.create(call.definition.type, draft, write));
  return writtenResponse(call, 201, written, negotiated);
}
