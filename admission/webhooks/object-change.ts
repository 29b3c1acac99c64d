/** Calls one mutating webhook and applies its patch. */
import { findManagedFieldsError } from '../../schemas/apply/managed-fields.js';
import { InternalError } from '../../schemas/errors.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { AdmissionRequest } from '../../runtime/writes/admission-plugin.js';
import { configurationOf, type Invocation } from './admission-webhook.js';
import { applyWebhookPatch } from './webhook-patch.js';
import type { WebhookCaller } from './webhook-caller.js';

/**
 * Returns undefined if nothing changed. Throws a StatusError if the webhook denies the write or its patch is invalid.
 */
export async function callMutatingWebhook(
  invocation: Invocation,
  request: AdmissionRequest,
  caller: WebhookCaller,
  invocationKey: string,
): Promise<KubeObject | undefined> {
  const { version, webhook } = invocation;
  const shown = await caller.versions.toWebhookVersion(version, request);
  const patch = await caller.call(invocation, shown, true, invocationKey);
  if (patch === undefined || (Array.isArray(patch) && patch.length === 0)) return undefined;
  if (!shown.object) {
    const name = JSON.stringify(webhook.name);
    const reason = 'attempted to modify the object, which is not supported for this operation';
    throw new InternalError(`admission webhook ${name} ${reason}`);
  }
  annotatePatch(invocation, request, invocationKey, patch);
  const patched = withValidManagers(
    applyWebhookPatch(shown.object, patch, version, request.subresource),
    shown.object,
    request,
  );
  return deepEqual(patched, shown.object) ? undefined : caller.versions.fromWebhookVersion(version, patched, request);
}

const BROKEN_MANAGERS =
  '.metadata.managedFields was in an invalid state after admission; this could be caused by an outdated mutating admission controller; please fix your requests';

/** Restores managedFields, with a warning, if the webhook made them invalid. */
function withValidManagers(patched: KubeObject, before: KubeObject, { warnings }: AdmissionRequest): KubeObject {
  const { managedFields, ...metadata } = patched.metadata;
  const former = before.metadata['managedFields'];
  const problem =
    Array.isArray(managedFields) && !deepEqual(managedFields, former)
      ? findManagedFieldsError(managedFields)
      : undefined;
  if (problem === undefined) return patched;
  warnings.push(`${BROKEN_MANAGERS}: ${problem}`);
  return { ...patched, metadata: former === undefined ? metadata : { ...metadata, managedFields: former } };
}

/** Audits the patch only at level Request or above, because it may contain data from the object. */
function annotatePatch(
  invocation: Invocation,
  { originator }: AdmissionRequest,
  invocationKey: string,
  patch: unknown,
): void {
  if (!originator.annotate) return;
  const value = {
    configuration: configurationOf(invocation),
    webhook: invocation.webhook.name,
    patch,
    patchType: 'JSONPatch',
  };
  originator.annotate(`patch.webhook.admission.k8s.io/${invocationKey}`, JSON.stringify(value), 'Request');
}
