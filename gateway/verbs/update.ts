/** PUT of an object or one of its subresources. */
import type { Draft } from '../../runtime/writes/resource-client.js';
import { ConflictError, InvalidError } from '../../schemas/errors.js';
import type { Preconditions, WriteTarget } from '../../schemas/messages/resource.js';
import { invalid } from '../../schemas/meta/field-errors.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { ApiResponse } from '../api-request.js';
import { decodeBody } from '../request-body.js';
import { aboutCall, keyOfCall, type ResourceCall } from '../resource-call.js';
import { checkCreatePermission } from './create-permission.js';
import { readEntry } from './get.js';
import { checkReplacement } from './object-identity.js';
import { fieldManagerOf, writeOptionsOf } from './write-options.js';
import { negotiateWrite, writtenResponse } from './written-response.js';

/** Derives the preconditions from the submitted object. As in Kubernetes, resourceVersion '0' counts as unset. */
export function preconditionsOf({ metadata }: Draft): Preconditions {
  const preconditions: Preconditions = {};
  if (metadata.uid) preconditions.uid = metadata.uid;
  if (metadata.resourceVersion && metadata.resourceVersion !== '0')
    preconditions.resourceVersion = metadata.resourceVersion;
  return preconditions;
}

/** Checks preconditions in the gateway, for requests whose preconditions no actor checks. Throws ConflictError. */
export function checkPreconditions(call: ResourceCall, current: KubeObject, wanted: Preconditions): void {
  const { uid, resourceVersion } = current.metadata;
  if (wanted.uid !== undefined && wanted.uid !== uid) {
    const reason = `Precondition failed: UID in precondition: ${wanted.uid}, UID in object meta: ${uid}`;
    throw new ConflictError(aboutCall(call), reason);
  }
  if (wanted.resourceVersion !== undefined && wanted.resourceVersion !== resourceVersion) {
    throw new ConflictError(aboutCall(call));
  }
}

function checkVersion(call: ResourceCall, { resourceVersion }: Preconditions): void {
  const { definition, path } = call;
  if (resourceVersion !== undefined && !/^[1-9]\d*$/.test(resourceVersion)) {
    const reason = 'must be an unsigned integer';
    throw new InvalidError({ ...definition, name: path.name as string }, [
      invalid('metadata.resourceVersion', resourceVersion, reason),
    ]);
  }
}

/** As in Kubernetes, a missing object is reported before a missing resourceVersion. */
async function refuseUnversioned(call: ResourceCall): Promise<never> {
  const { definition, path } = call;
  await readEntry(call);
  throw new InvalidError({ ...definition, name: path.name as string }, [
    invalid('metadata.resourceVersion', 0, 'must be specified for an update'),
  ]);
}

/** Handles a PUT of the object, or of the subresource that `target` names. */
export async function updateAs(call: ResourceCall, target: WriteTarget): Promise<ApiResponse> {
  const negotiated = negotiateWrite(call);
  const options = writeOptionsOf(call.query, 'UpdateOptions');
  const object = decodeBody(call, call.definition, options.fieldValidation) as KubeObject;
  checkReplacement(call, object);
  const preconditions = preconditionsOf(object);
  checkVersion(call, preconditions);
  const mayCreate = call.definition.createOnUpdate && target === '' && preconditions.resourceVersion === undefined;
  if (call.definition.requiresResourceVersionOnUpdate && preconditions.resourceVersion === undefined) {
    const isNew = mayCreate && !(await call.client.read(call.definition.type, keyOfCall(call)));
    if (!isNew) return refuseUnversioned(call);
  }
  const written = await call.client.replace(call.definition.type, object, {
    ...options,
    fieldManager: fieldManagerOf(call),
    target,
    preconditions,
    ...(call.isTakeover && { isTakeover: true }),
    ...(mayCreate && preconditions.uid === undefined
      ? { createUid: call.deps.random.uuid(), creationError: await checkCreatePermission(call) }
      : {}),
  });
  return writtenResponse(call, written.result === 'created' ? 201 : 200, written, negotiated);
}

export const update = (call: ResourceCall) => updateAs(call, '');
