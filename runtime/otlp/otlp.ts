/** What logs and traces share in OTLP/HTTP (https://opentelemetry.io/docs/specs/otlp/). */
import { decode, message, text, whole } from '../grpc/protobuf.js';
import type { ProtoWriter } from './proto-writer.js';

export const OTLP_CONTENT_TYPE = 'application/x-protobuf';

/** Numbers are non-negative integers. Undefined values are omitted. */
export type Attributes = Readonly<Record<string, string | number | undefined>>;

/** Returns the URL of a signal. `base` may already be that URL. */
export function signalUrl(base: string, signal: 'logs' | 'traces'): string {
  const trimmed = base.replace(/(?<!\/)\/+$/, '');
  return trimmed.endsWith(`/v1/${signal}`) ? trimmed : `${trimmed}/v1/${signal}`;
}

/** Writes a repeated KeyValue field. */
export function writeAttributes(writer: ProtoWriter, field: number, attributes: Attributes): void {
  for (const [key, value] of Object.entries(attributes)) {
    if (value === undefined) continue;
    writer.message(field, () => {
      writer.text(1, key);
      writer.message(2, () => (typeof value === 'string' ? writer.text(1, value) : writer.whole(3, value)));
    });
  }
}

/** Writes one ResourceLogs or ResourceSpans of an export request. `writeItems` writes the records as field 2. */
export function writeResource(writer: ProtoWriter, resource: Attributes, writeItems: () => void): void {
  writer.message(1, () => {
    writer.message(1, () => writeAttributes(writer, 1, resource));
    writer.message(2, () => {
      writer.message(1, () => writer.text(1, 'troupe'));
      writeItems();
    });
  });
}

const exportResponse = { partial: [1, message({ rejected: [1, whole], message: [2, text] })] } as const;

/** Reads the body of a successful export. Returns undefined if it is not a response of OTLP. */
export function parsePartialSuccess(body: Buffer): { rejected: number; message: string } | undefined {
  if (/^\s*\{\s*("partialSuccess"\s*:\s*\{\s*\}\s*)?\}\s*$/.test(body.toString('latin1', 0, 64)))
    return { rejected: 0, message: '' }; // Some receivers answer in JSON whatever the request's encoding.
  try {
    const { partial } = decode(exportResponse, body);
    return { rejected: Math.max(0, partial?.rejected ?? 0), message: partial?.message ?? '' };
  } catch {
    return undefined;
  }
}
