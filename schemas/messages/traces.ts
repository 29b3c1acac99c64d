/** Trace context and spans on the bus. */

/** W3C `traceparent` values, by the address of the object that each is about, such as `pods/default/web`. */
export type TraceParents = Readonly<Record<string, string>>;

export interface SpanContext {
  /** 32 hexadecimal digits. */
  readonly traceId: string;
  /** 16 hexadecimal digits. */
  readonly spanId: string;
}

/** A finished span. Times are milliseconds since the epoch, with a fraction. */
export interface SpanRecord extends SpanContext {
  readonly parentId?: string | undefined;
  readonly name: string;
  readonly kind?: 'server' | 'client' | undefined;
  readonly startMs: number;
  readonly endMs: number;
  readonly attributes: Readonly<Record<string, string | number | undefined>>;
  readonly links?: readonly SpanContext[] | undefined;
  readonly error?: string | undefined;
}

const TRACEPARENT = /^00-(?!0{32})([\da-f]{32})-(?!0{16})([\da-f]{16})-([\da-f]{2})$/;

export const formatTraceParent = ({ traceId, spanId }: SpanContext): string => `00-${traceId}-${spanId}-01`;

/** Returns undefined if the value is malformed. */
export function parseTraceParent(value: unknown): (SpanContext & { readonly isSampled: boolean }) | undefined {
  const [, traceId, spanId, flags] = (typeof value === 'string' && TRACEPARENT.exec(value)) || [];
  return traceId && spanId ? { traceId, spanId, isSampled: (Number.parseInt(flags!, 16) & 1) === 1 } : undefined;
}
