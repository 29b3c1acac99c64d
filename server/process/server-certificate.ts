/** Retrieves a server's certificate by a TLS handshake, because the file on disk may differ from what is served. */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect as connectPlain, type Socket } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';

const deadlineMs = 5_000;

export interface TlsEndpoint {
  readonly host: string;
  readonly port: number;
  /** NATS sends a plaintext greeting before the TLS handshake. */
  readonly sendsGreeting?: boolean;
  /** Replaces the direct connection. */
  readonly dial?: (() => Promise<Socket>) | undefined;
}

/** Sends no application data. Resolves with an error message if no certificate can be retrieved. */
export async function fetchServerCertificate({
  host,
  port,
  sendsGreeting = false,
  dial,
}: TlsEndpoint): Promise<X509Certificate | string> {
  const signal = AbortSignal.timeout(deadlineMs);
  let plain: Socket | undefined;
  try {
    plain = dial ? await dial() : connectPlain({ host, port });
    if (!dial) await once(plain, sendsGreeting ? 'data' : 'connect', { signal });
    return await readPeerCertificate(plain, signal);
  } catch (error) {
    return signal.aborted ? `no response within ${deadlineMs / 1000} s` : (error as Error).message;
  } finally {
    plain?.destroy();
  }
}

async function readPeerCertificate(plain: Socket, signal: AbortSignal): Promise<X509Certificate | string> {
  const secure: TLSSocket = connect({ socket: plain, rejectUnauthorized: false });
  try {
    await once(secure, 'secureConnect', { signal });
    const shown = secure.getPeerX509Certificate();
    return shown ? new X509Certificate(shown.raw) : 'the server presented no certificate';
  } finally {
    secure.on('error', () => {}).destroy();
  }
}
