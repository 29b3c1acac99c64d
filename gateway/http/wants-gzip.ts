/** As in Kubernetes: smaller responses are not worth compressing. */
const GZIP_BYTES_MIN = 128 * 1024;

/** Whether a response of this length should be gzipped. */
export function wantsGzip(
  acceptEncoding: unknown,
  length: number,
  headers: Readonly<Record<string, unknown>>,
): boolean {
  if (length < GZIP_BYTES_MIN || headers['content-encoding'] !== undefined) return false;
  return typeof acceptEncoding === 'string' && /\bgzip\b(?!\s*;\s*q=0(?:\.0*)?(?:,|$))/.test(acceptEncoding);
}
