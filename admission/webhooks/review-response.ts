/** Parses and validates a webhook's AdmissionReview response. */
import { parseJson } from '../../schemas/encoding/parse-json.js';
import type { StatusDetails } from '../../schemas/errors.js';
import { isJsonObject } from '../../schemas/patch/json-value.js';
import { goTypeOf } from '../../schemas/patch/merge-patch.js';

export interface ReviewResponse {
  readonly isAllowed: boolean;
  /** The JSON patch, or undefined if there is none. */
  readonly patch: unknown;
  readonly result: {
    readonly code: number;
    readonly reason: string;
    readonly message: string;
    readonly details: StatusDetails | undefined;
  };
  readonly warnings: readonly string[];
  readonly annotations: Readonly<Record<string, unknown>>;
}

type Fields = Readonly<Record<string, unknown>>;

const BASE64 = /^[A-Za-z0-9+/\r\n]*(={1,2}[\r\n]*)?$/;

/** `request` describes the review that was sent. Throws an Error with Kubernetes' message. */
export function parseReviewResponse(
  answer: unknown,
  request: { readonly uid: string; readonly apiVersion: string; readonly mayChange: boolean },
): ReviewResponse {
  const review = fieldsOf(answer, 'AdmissionReview');
  const isStrict = request.apiVersion.endsWith('/v1');
  if (review['response'] === undefined || review['response'] === null)
    throw new Error('received invalid webhook response: webhook response was absent');
  const response = fieldsOf(review['response'], 'AdmissionResponse');
  if (isStrict) checkIdentity(review, response, request);
  const patch = textIn(response, 'patch');
  const patchType = response['patchType'] ?? undefined;
  if (isStrict) checkPatchType(patch, patchType, request.mayChange);
  const status = fieldsOf(response['status'] ?? {}, 'Status');
  const { code, details } = status;
  return {
    isAllowed: response['allowed'] === true,
    patch: request.mayChange && patch ? decodedPatch(patch) : undefined,
    result: {
      code: typeof code === 'number' && code >= 400 && code <= 999 ? Math.floor(code) : 400,
      reason: textIn(status, 'reason'),
      message: textIn(status, 'message'),
      details: isJsonObject(details) ? (details as StatusDetails) : undefined,
    },
    warnings: textsIn(response, 'warnings'),
    annotations: fieldsOf(response['auditAnnotations'] ?? {}, 'map[string]string'),
  };
}

function checkIdentity(review: Fields, response: Fields, request: { uid: string; apiVersion: string }): void {
  const uid = textIn(response, 'uid');
  const invalid = (reason: string) => new Error(`received invalid webhook response: ${reason}`);
  if (uid !== request.uid)
    throw invalid(`expected response.uid=${JSON.stringify(request.uid)}, got ${JSON.stringify(uid)}`);
  const [apiVersion, kind] = [textIn(review, 'apiVersion') || '/', textIn(review, 'kind')];
  if (apiVersion !== request.apiVersion || kind !== 'AdmissionReview') {
    const expected = `${request.apiVersion}, Kind=AdmissionReview`;
    throw invalid(`expected webhook response of ${expected}, got ${apiVersion}, Kind=${kind}`);
  }
}

function checkPatchType(patch: string, patchType: unknown, mayChange: boolean): void {
  const invalid = (reason: string) => new Error(`received invalid webhook response: ${reason}`);
  if (!mayChange) {
    if (patch) throw invalid('validating webhook may not return response.patch');
    if (patchType !== undefined) throw invalid('validating webhook may not return response.patchType');
    return;
  }
  if (patch && patchType === undefined) throw invalid('webhook returned response.patch but not response.patchType');
  if (!patch && patchType !== undefined) throw invalid('webhook returned response.patchType but not response.patch');
  if (patch && patchType !== 'JSONPatch') throw new Error(`unsupported patch type ${JSON.stringify(patchType)}`);
}

function decodedPatch(base64: string): unknown {
  if (!BASE64.test(base64)) throw new Error('failed to call webhook: illegal base64 data');
  try {
    return parseJson(Buffer.from(base64, 'base64')).value;
  } catch (error) {
    throw new Error(`received undecodable patch in webhook response: ${(error as Error).message}`);
  }
}

function fieldsOf(value: unknown, type: string): Fields {
  if (isJsonObject(value)) return value;
  throw wrongType(value, `value of type v1.${type}`);
}

function textIn(fields: Fields, name: string): string {
  const value = fields[name] ?? '';
  if (typeof value === 'string') return value;
  throw wrongType(value, `struct field ${name} of type string`);
}

function textsIn(fields: Fields, name: string): readonly string[] {
  const value = fields[name] ?? [];
  if (Array.isArray(value) && value.every((item) => typeof item === 'string')) return value;
  throw wrongType(value, `struct field ${name} of type []string`);
}

const wrongType = (value: unknown, into: string): Error =>
  new Error(`failed to call webhook: json: cannot unmarshal ${goTypeOf(value)} into Go ${into}`);
