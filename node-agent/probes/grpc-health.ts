/** Probes a pod with grpc.health.v1.Health/Check. */
import { connect } from 'node:http2';
import { callOver } from '../../runtime/grpc/grpc-call.js';
import { GrpcError, grpcCode } from '../../runtime/grpc/grpc-error.js';
import { text, whole } from '../../runtime/grpc/protobuf.js';
import { goDuration } from '../../schemas/go/format-duration.js';

const STATUSES = ['UNKNOWN', 'SERVING', 'NOT_SERVING', 'SERVICE_UNKNOWN'];

const method = {
  path: '/grpc.health.v1.Health/Check',
  request: { service: [1, text] },
  reply: { status: [1, whole] },
} as const;

/**
 * Resolves with the serving status. Rejects with the kubelet's message, or with the signal's reason if it aborts before
 * an HTTP/2 server has responded.
 */
export async function checkHealth(
  authority: string,
  service: string,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<string> {
  const session = connect(`http://${authority}`);
  let isConnected = false;
  session.once('remoteSettings', () => (isConnected = true));
  session.on('error', () => {}); // The call reports the error.
  const timeoutMessage = `timeout: health rpc did not complete within ${goDuration(timeoutMs)}`;
  const call = new AbortController();
  const onAbort = () => call.abort(isConnected ? new Error(timeoutMessage) : signal.reason);
  signal.addEventListener('abort', onAbort, { once: true });
  let status = 0;
  try {
    const onMessage = (reply: { readonly status?: number | undefined }) => (status = reply.status ?? 0);
    await callOver(session, { method, request: service === '' ? {} : { service }, onMessage }, call.signal);
    return STATUSES[status] ?? 'UNKNOWN';
  } catch (error) {
    throw toProbeError(error as Error);
  } finally {
    signal.removeEventListener('abort', onAbort);
    session.destroy();
  }
}

function toProbeError(error: Error): Error {
  if (!(error instanceof GrpcError)) return error;
  if (error.cause instanceof Error) return error.cause;
  if (error.code === grpcCode.unimplemented)
    return new Error(
      `error: this server does not implement the grpc health protocol (grpc.health.v1.Health): ${error.description}`,
    );
  return new Error(`error: health rpc probe failed: ${error.message}`);
}
