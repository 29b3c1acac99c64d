/** Formats request and response objects as single-line JSON for the audit log. */
import { parseJson } from '../../schemas/encoding/parse-json.js';
import { isJsonObject } from '../../schemas/patch/json-value.js';
import { readSettings } from '../../schemas/encoding/yaml/read-settings.js';
import type { BodyResponse } from '../api-request.js';
import type { ResponseStatus } from './audit-event.js';

const withoutManagers = (value: unknown): unknown => {
  if (!isJsonObject(value)) return value;
  const { metadata, items, rows } = value;
  const copy: Record<string, unknown> = { ...value };
  if (isJsonObject(metadata)) {
    const { managedFields: _left, ...rest } = metadata;
    copy['metadata'] = rest;
  }
  if (Array.isArray(items)) copy['items'] = items.map(withoutManagers);
  if (Array.isArray(rows))
    copy['rows'] = rows.map((row) => (isJsonObject(row) ? { ...row, object: withoutManagers(row['object']) } : row));
  return copy;
};

export const loggedObject = (object: unknown, omitManagedFields: boolean): string =>
  JSON.stringify(omitManagedFields ? withoutManagers(object) : object);

const textOf = ({ body }: BodyResponse): string => Buffer.concat([body].flat() as Uint8Array[]).toString();

/** Formats a patch or another text body. Returns undefined if it cannot be parsed. */
export function loggedText(text: Uint8Array, omitManagedFields: boolean): string | undefined {
  try {
    return loggedObject(readSettings(text), omitManagedFields);
  } catch {
    return undefined;
  }
}

/** Returns undefined if the response contains no object. */
export function loggedResponse(response: BodyResponse, omitManagedFields: boolean): string | undefined {
  const type = String(response.headers['content-type']);
  if (type.startsWith('application/yaml')) return loggedText(Buffer.from(textOf(response)), omitManagedFields);
  if (!type.startsWith('application/json')) return undefined;
  const text = textOf(response).trimEnd();
  if (!text.startsWith('{')) return undefined;
  return omitManagedFields || text.includes('\n')
    ? loggedObject(parseJson(Buffer.from(text)).value, omitManagedFields)
    : text;
}

const STATUS = /^\{\s*"kind":\s*"Status"/;
/** Larger bodies are assumed not to be a Status. */
const STATUS_BYTES_MAX = 64 * 1024;

/** Returns the status code, plus the details if the body is a Status. */
export function statusOf(response: BodyResponse): ResponseStatus {
  const { status: code, body } = response;
  if (!(body instanceof Uint8Array) || body.length > STATUS_BYTES_MAX) return { code };
  const start = Buffer.from(body.buffer, body.byteOffset, Math.min(body.length, 40)).toString('latin1');
  if (!STATUS.test(start)) return { code };
  // The gateway encoded this Status, so it is valid JSON.
  const { status, message, reason, details } = JSON.parse(textOf(response));
  return { status, message: message || undefined, reason: reason || undefined, details, code };
}
