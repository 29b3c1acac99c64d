import { acceptsGzip } from '../api-request.js';

/** As in Kubernetes: smaller responses are not worth compressing. */
const GZIP_BYTES_MIN = 128 * 1024;

/** Whether a response of this length should be gzipped. */
export function wantsGzip(
  acceptEncoding: unknown,
  length: number,
  headers: Readonly<Record<string, unknown>>,
): boolean {
  return length >= GZIP_BYTES_MIN && headers['content-encoding'] === undefined && acceptsGzip(acceptEncoding);
}
