/**
 * An aggregated API server, like an add-on's. It accepts only client certificates signed by the cluster's front proxy
 * CA.
 */
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TLSSocket } from 'node:tls';
import { Certificates } from '../../../gateway/access/certificates.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import type { KubectlSession } from '../cluster/kubectl-session.js';
import { memoryRecords } from '../fixtures/tls-files.js';

export interface ReceivedRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers: IncomingMessage['headers'];
  /** The common name of the client certificate. */
  readonly client: string;
  // biome-ignore lint/suspicious/noExplicitAny: whatever was sent, which a test looks into
  readonly body: any;
}

/** Returns the JSON response, undefined for 404, or null if it wrote to `response` itself. */
export type RequestHandler = (heard: ReceivedRequest, response: ServerResponse) => object | null | undefined;

export class OtherApiServer {
  readonly heard: ReceivedRequest[] = [];

  private constructor(
    private readonly server: Server,
    private readonly caPem: string,
  ) {}

  /**
   * Starts the server behind the Service `name` and registers it for each API version. Resolves once requests are
   * proxied.
   */
  static async start(k: KubectlSession, name: string, apiVersions: readonly string[], answers: RequestHandler) {
    const trust = await k.get('configmap -n kube-system extension-apiserver-authentication');
    const namespace = k.namespace ?? 'default';
    const certificates = new Certificates(memoryRecords(), new SystemClock(), new SystemRandom());
    const names = { dnsNames: [`${name}.${namespace}.svc`], addresses: [] };
    const { ca, server: own } = await certificates.ensure(names);
    const server = createServer({
      cert: own.certificatePem,
      key: own.keyPem,
      ca: trust.data['requestheader-client-ca-file'],
      requestCert: true,
      rejectUnauthorized: true,
    });
    const started = new OtherApiServer(server, ca.certificatePem);
    server.on('request', (request, response) => void started.#answer(request, response, answers));
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    await started.#register(k, name, apiVersions);
    return started;
  }

  stop(): void {
    this.server.close();
    this.server.closeAllConnections();
  }

  async #register(k: KubectlSession, name: string, apiVersions: readonly string[]): Promise<void> {
    const { port } = this.server.address() as AddressInfo;
    const { namespace } = k;
    const spec = { type: 'ExternalName', externalName: 'localhost' };
    const service = { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec };
    const registered = apiVersions.map((apiVersion) => {
      const [group, version] = apiVersion.split('/');
      const caBundle = Buffer.from(this.caPem).toString('base64');
      const priorities = { groupPriorityMinimum: 2_000, versionPriority: 200 };
      return {
        apiVersion: 'apiregistration.k8s.io/v1',
        kind: 'APIService',
        metadata: { name: `${version}.${group}` },
        spec: { group, version, caBundle, ...priorities, service: { namespace, name, port } },
      };
    });
    await k.apply(service, ...registered);
    for (const { metadata } of registered)
      await k.ok(`wait apiservice ${metadata.name} --for=condition=Available --timeout=30s`);
  }

  async #answer(request: IncomingMessage, response: ServerResponse, answers: RequestHandler): Promise<void> {
    const body = await text(request);
    const heard = {
      method: request.method ?? '',
      url: new URL(request.url ?? '', 'https://other'),
      headers: request.headers,
      client: String((request.socket as TLSSocket).getPeerCertificate().subject.CN),
      body: body ? JSON.parse(body) : undefined,
    };
    this.heard.push(heard);
    const answer = answers(heard, response);
    if (answer === null) return;
    const failure = { kind: 'Status', apiVersion: 'v1', status: 'Failure', reason: 'NotFound', code: 404 };
    response.writeHead(answer ? 200 : 404, { 'content-type': 'application/json' });
    response.end(JSON.stringify(answer ?? { ...failure, message: `${heard.url.pathname} not found` }));
  }
}
