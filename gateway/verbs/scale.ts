/** The scale subresource: an autoscaling/v1 Scale that represents the object's `spec.replicas`. */
import { APPLY } from '../../schemas/encoding/read-patch.js';
import { scaleOfKind } from '../../schemas/kinds/custom-scale.js';
import { scaleView } from '../../schemas/kinds/scale.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { ApiResponse } from '../api-request.js';
import { encodeResponse } from '../encode.js';
import { negotiate } from '../negotiation.js';
import { decodeBody, mediaTypeOf } from '../request-body.js';
import type { ResourceCall } from '../resource-call.js';
import { checkReplacement } from './object-identity.js';
import { OBJECT_SHAPES, readEntry, shapeEntry } from './get.js';
import { applyTo } from './apply.js';
import { patchTo } from './patch.js';
import { preconditionsOf } from './update.js';
import { fieldManagerOf, writeOptionsOf } from './write-options.js';
import { withWriteWarnings } from './written-response.js';

const SCHEMA = 'io.k8s.api.autoscaling.v1.Scale';

async function respond(call: ResourceCall, { object }: { readonly object: KubeObject }): Promise<ApiResponse> {
  const negotiated = negotiate(call.request, call.query.get('pretty'), OBJECT_SHAPES);
  const scale = scaleOfKind(object, call.definition);
  const { resourceVersion } = scale.metadata;
  const entry = { object: scale, bytes: Buffer.from(JSON.stringify(scale)), resourceVersion };
  return encodeResponse(200, shapeEntry(call, entry, negotiated, scaleView), negotiated);
}

export async function getScale(call: ResourceCall): Promise<ApiResponse> {
  return respond(call, await readEntry(call));
}

export async function updateScale(call: ResourceCall): Promise<ApiResponse> {
  const { dryRun, fieldValidation } = writeOptionsOf(call.query, 'UpdateOptions');
  const scale = decodeBody(call, SCHEMA, fieldValidation) as KubeObject;
  checkReplacement(call, scale);
  const written = await call.client.replace(call.definition.type, scale, {
    dryRun,
    fieldManager: fieldManagerOf(call),
    target: 'scale',
    preconditions: preconditionsOf(scale),
  });
  return respond(call, withWriteWarnings(call, written).stored);
}

export async function patchScale(call: ResourceCall): Promise<ApiResponse> {
  const written = await (mediaTypeOf(call.request) === APPLY ? applyTo(call, 'scale') : patchTo(call, 'scale'));
  return respond(call, withWriteWarnings(call, written).stored);
}
