/**
 * Any user who may write Secrets can forge a revision, whose objects a rollback then writes with its caller's identity.
 * So a revision may have only objects whose effect does not depend on which user writes them. This module does no I/O.
 */
import { HELM_WRITERS, isRecord } from '../../schemas/helm/record-writers.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { Manifest } from '../convert/conversion.js';

/** Helm applies a release record with its own permissions if it trusts the record's writers. */
export const claimsHelmTrust = (object: Manifest): boolean =>
  object.kind === 'Secret' &&
  (isRecord(object as unknown as KubeObject) || HELM_WRITERS in (object.metadata.annotations ?? {}));
