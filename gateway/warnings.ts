/** Adds warnings to a response in Kubernetes' format, one `Warning: 299 - "text"` header each. */
import type { ApiResponse } from './api-request.js';

/** The limit for all warnings together, in characters. Clients accept only a few kilobytes of headers. */
const TOTAL_MAX = 4096;
/** The length to which each warning is truncated if the total is over the limit. */
const TEXT_MAX = 256;

/** Removes duplicates and preserves the order. */
export function withWarnings<R extends ApiResponse>(response: R, warnings: readonly string[]): R {
  if (warnings.length === 0) return response;
  const warning = truncateWarnings([...new Set(warnings)]).map((text) => `299 - ${quotedString(text)}`);
  return { ...response, headers: { ...response.headers, warning } };
}

function truncateWarnings(texts: readonly string[]): readonly string[] {
  if (texts.reduce((sum, { length }) => sum + length, 0) <= TOTAL_MAX) return texts;
  let total = 0;
  return texts.flatMap((text) => {
    if (total >= TOTAL_MAX) return [];
    const short = text.slice(0, TEXT_MAX);
    total += short.length;
    return [short];
  });
}

function quotedString(text: string): string {
  const printable = text.replace(/[^\x20-\x7e]/g, '?');
  return `"${printable.replaceAll('\\', '\\\\').replaceAll('"', '\\"')}"`;
}
