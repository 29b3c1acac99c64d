/**
 * Checks that the object in a body matches the URL, and sets its namespace from the URL. The object was decoded for
 * this request alone, so it is changed in place.
 */
import type { Draft } from '../../runtime/writes/resource-client.js';
import { BadRequestError } from '../../schemas/errors.js';
import type { ResourceCall } from '../resource-call.js';

function metadataOf(object: Draft): Draft['metadata'] {
  object.metadata ??= {};
  return object.metadata;
}

/** `reason` builds the message for a namespace that differs from the URL's. */
function setNamespace({ definition, path }: ResourceCall, metadata: Draft['metadata'], reason: () => string): void {
  if (!definition.namespaced) delete metadata.namespace;
  else if (!metadata.namespace) metadata.namespace = path.namespace;
  else if (metadata.namespace !== path.namespace) throw new BadRequestError(reason());
}

/** For an object to be created. Throws BadRequestError. */
export function prepareNewIdentity(call: ResourceCall, object: Draft): void {
  setNamespace(
    call,
    metadataOf(object),
    () => 'the namespace of the provided object does not match the namespace sent on the request',
  );
}

/** For an object that replaces the one at the URL. Throws BadRequestError. */
export function checkReplacement(call: ResourceCall, object: Draft): void {
  const metadata = metadataOf(object);
  const { name, namespace } = call.path;
  if (!metadata.name)
    throw new BadRequestError(
      `the name of the object (${name} based on URL) was undeterminable: name must be provided`,
    );
  if (metadata.name !== name)
    throw new BadRequestError(`the name of the object (${metadata.name}) does not match the name on the URL (${name})`);
  setNamespace(
    call,
    metadata,
    () =>
      `the namespace of the object (${metadata.namespace}) does not match the namespace on the request (${namespace})`,
  );
}
