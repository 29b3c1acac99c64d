/** Checks a write's UID and resourceVersion preconditions. */
import { type ErrorSubject, ConflictError } from '../../schemas/errors.js';
import type { Preconditions } from '../../schemas/messages/resource.js';
import type { ObjectVersion } from '../../runtime/host/resource-host.js';

export function checkPreconditions(
  { uid, resourceVersion }: Preconditions,
  current: Pick<ObjectVersion, 'uid' | 'resourceVersion'>,
  about: ErrorSubject,
): ConflictError | undefined {
  if (uid && uid !== current.uid) {
    return new ConflictError(
      about,
      `Precondition failed: UID in precondition: ${uid}, UID in object meta: ${current.uid}`,
    );
  }
  if (resourceVersion && resourceVersion !== current.resourceVersion) return new ConflictError(about);
  return undefined;
}

/** Like `checkPreconditions`, with the different messages that Kubernetes uses for a delete. */
export function checkDeletePreconditions(
  { uid, resourceVersion }: Preconditions,
  current: Pick<ObjectVersion, 'uid' | 'resourceVersion'>,
  about: ErrorSubject,
): ConflictError | undefined {
  if (uid && uid !== current.uid) {
    const reason = `the UID in the precondition (${uid}) does not match the UID in record (${current.uid}). The object might have been deleted and then recreated`;
    return new ConflictError(about, reason);
  }
  if (resourceVersion && resourceVersion !== current.resourceVersion) {
    const reason = `the ResourceVersion in the precondition (${resourceVersion}) does not match the ResourceVersion in record (${current.resourceVersion}). The object might have been modified`;
    return new ConflictError(about, reason);
  }
  return undefined;
}
