/**
 * An admission webhook for tests: a local HTTPS server that responds as the test specifies and records its requests.
 */
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { Certificates } from '../../../gateway/access/certificates.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { memoryRecords } from '../fixtures/tls-files.js';

/** The response without its uid, or a function that handles the request itself. */
export type Reaction = object | ((response: ServerResponse, review: any) => void);

export interface WebhookServer {
  readonly port: number;
  /** In the format of a webhook's clientConfig. */
  readonly caBundle: string;
  /** The server's own certificate, in the same format. */
  readonly leafBundle: string;
  /** The `request` of each review, in order. */
  readonly asked: any[];
  /** The paths and queries that were called, in order. */
  readonly called: string[];
  /** The accepted connections, in order. */
  readonly connections: Socket[];
}

export const patching = (...patch: object[]) => ({
  allowed: true,
  patchType: 'JSONPatch',
  patch: Buffer.from(JSON.stringify(patch)).toString('base64'),
});

/**
 * Reactions are keyed by path. The certificate is also valid for the Service `hook` in `default`. Stops with the test.
 */
export async function webhookServer(
  t: { teardown(end: () => void): void },
  reactions: Readonly<Record<string, Reaction>>,
): Promise<WebhookServer> {
  const names = { dnsNames: ['hook.default.svc'], addresses: ['127.0.0.1'] };
  const certificates = new Certificates(memoryRecords(), new SystemClock(), new SystemRandom());
  const { ca, server } = await certificates.ensure(names);
  const asked: any[] = [];
  const called: string[] = [];
  const answer = async (request: IncomingMessage, response: ServerResponse) => {
    const review = JSON.parse(await text(request));
    const url = request.url ?? '';
    asked.push(review.request);
    called.push(url);
    const reaction = reactions[url.split('?')[0]!] ?? { allowed: true };
    if (typeof reaction === 'function') return reaction(response, review);
    const { kind, apiVersion } = review;
    response.end(JSON.stringify({ kind, apiVersion, response: { uid: review.request.uid, ...reaction } }));
  };
  const https = createServer({ key: server.keyPem, cert: server.certificatePem }, (request, response) => {
    void answer(request, response);
  });
  const connections: Socket[] = [];
  https.on('secureConnection', (socket) => connections.push(socket));
  https.listen(0, '127.0.0.1');
  await once(https, 'listening');
  t.teardown(() => {
    https.closeAllConnections();
    https.close();
  });
  const caBundle = Buffer.from(ca.certificatePem).toString('base64');
  const leafBundle = Buffer.from(server.certificatePem).toString('base64');
  return { port: (https.address() as AddressInfo).port, caBundle, leafBundle, asked, called, connections };
}
