/** Decodes the record of a revision that Helm stores in a Secret. Its content is untrusted user input. */
import { gunzipSync } from 'node:zlib';
import type { KubeObject } from '../meta/object.js';
import { parseBoundedJson } from './parse-bounded-json.js';

export interface ReleaseRecord {
  readonly manifest?: string;
  /** Not validated. */
  readonly hooks?: unknown;
  readonly info?: { readonly description?: string };
  readonly chart?: { readonly metadata?: { readonly version?: string } };
}

/** A Secret holds 1 MB, and manifests compress about tenfold. */
const RECORD_BYTES_MAX = 32 * 1024 * 1024;
/** More objects than fit a Secret. */
export const DOCUMENTS_MAX = 100_000;
const VERSION_LENGTH_MAX = 256;

/** Throws RangeError if the record is too large, and other errors if it is invalid. */
export function decodeRecord(secret: KubeObject): ReleaseRecord {
  const encoded = Buffer.from((secret as { data?: { release?: string } }).data?.release ?? '', 'base64').toString();
  const json = gunzipSync(Buffer.from(encoded, 'base64'), { maxOutputLength: RECORD_BYTES_MAX }).toString();
  const record = parseBoundedJson(json) as ReleaseRecord;
  const { manifest = '', info = {}, chart } = record;
  const version = chart?.metadata?.version ?? '';
  if (typeof record !== 'object' || typeof info !== 'object' || typeof manifest !== 'string') throw new TypeError();
  if (typeof version !== 'string' || version.length > VERSION_LENGTH_MAX) throw new TypeError();
  return record;
}
