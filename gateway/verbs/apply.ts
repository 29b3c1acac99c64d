/** Server-side apply: a PATCH whose body is the client's intended configuration. */
import { checkApplied } from '../../schemas/apply/check-applied.js';
import { readApplied } from '../../schemas/encoding/read-applied.js';
import { scaleSchema } from '../../schemas/kinds/scale.js';
import type { Written, WriteTarget } from '../../schemas/messages/resource.js';
import type { ApiResponse } from '../api-request.js';
import { keyOfCall, type ResourceCall } from '../resource-call.js';
import { checkCreatePermission } from './create-permission.js';
import { checkReplacement } from './object-identity.js';
import { fieldManagerOf, writeOptionsOf } from './write-options.js';
import { negotiateWrite, writtenResponse } from './written-response.js';

const NO_BYTES = new Uint8Array(0);

/** Applies the body. The caller builds the response. */
export async function applyTo(call: ResourceCall, target: WriteTarget): Promise<Written> {
  const options = writeOptionsOf(call.query, 'PatchOptions', true);
  const { object: applied, warnings } = readApplied(call.request.body ?? NO_BYTES, options.fieldValidation);
  for (const warning of warnings) call.warnings.push(warning);
  const isScale = target === 'scale';
  const definition = isScale ? SCALE : call.definition;
  checkApplied(applied, definition);
  // Many operators omit the name, so it defaults to the one in the URL.
  applied.metadata = { ...applied.metadata, name: applied.metadata?.name || call.path.name! };
  // The namespace is checked on a copy, because the last-applied annotation records the configuration as it was sent.
  checkReplacement(call, { ...applied, metadata: { ...applied.metadata } });
  if (!call.definition.namespaced || applied.metadata.namespace === '') delete applied.metadata.namespace;
  const message = {
    ...options,
    patchType: 'apply',
    patch: applied,
    force: call.query.boolean('force') === true,
    fieldManager: fieldManagerOf(call),
    target,
    ...(call.isTakeover && { isTakeover: true }),
  } as const;
  const reason = target === '' ? await checkCreatePermission(call) : undefined;
  return call.client.patch(call.definition.type, keyOfCall(call), message, { creationError: reason });
}

const SCALE = { group: 'autoscaling', version: 'v1', kind: 'Scale', schema: scaleSchema };

export async function applyAs(call: ResourceCall, target: WriteTarget): Promise<ApiResponse> {
  const negotiated = negotiateWrite(call);
  const written = await applyTo(call, target);
  return writtenResponse(call, written.result === 'created' ? 201 : 200, written, negotiated);
}
