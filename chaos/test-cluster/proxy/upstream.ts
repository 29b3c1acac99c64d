/** Sends a proxy's requests to the API server. */
import { once } from 'node:events';
import type { IncomingHttpHeaders, IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import { Agent, request, type RequestOptions } from 'node:https';
import type { Duplex, Readable } from 'node:stream';
import { connect } from 'node:tls';
import { kubeconfigEndpoint } from '../../../client/kubeconfig/kubeconfig-endpoint.js';
import { loadKubeconfig } from '../../../client/kubeconfig/load-kubeconfig.js';
import type { ApiAccess } from '../../../client/transport/api-endpoint.js';

export interface Sent {
  readonly method: string;
  /** With its query. */
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  /** Otherwise the request keeps its own credentials, such as a service account's token. */
  readonly isAdministrator: boolean;
}

export class Upstream {
  readonly #agent = new Agent({ keepAlive: true });

  private constructor(private readonly access: ApiAccess) {}

  /** Throws a one-line Error. */
  static async of(kubeconfigPath: string): Promise<Upstream> {
    const access = await kubeconfigEndpoint(loadKubeconfig([kubeconfigPath], undefined), {})();
    if (!access.url.startsWith('https:')) throw new Error(`the server of ${kubeconfigPath} does not use https`);
    return new Upstream(access);
  }

  async send(sent: Sent, body: Buffer | Readable, signal?: AbortSignal): Promise<IncomingMessage> {
    const { method, path } = sent;
    const options = { ...this.#connectionOf(sent), method, path, headers: this.#headersOf(sent), agent: this.#agent };
    const outgoing = request({ ...options, ...(signal && { signal }) } as RequestOptions);
    if (Buffer.isBuffer(body)) outgoing.end(body);
    else body.pipe(outgoing);
    const [response] = (await once(outgoing, 'response')) as [IncomingMessage];
    outgoing.on('error', (error) => response.destroy(error));
    return response;
  }

  /** For exec, attach and port-forward. */
  upgrade(sent: Sent, client: Duplex, head: Buffer): void {
    const server = connect(this.#connectionOf(sent));
    const fields = Object.entries(this.#headersOf(sent)).flatMap(([name, values]) =>
      [values ?? []].flat().map((value) => `${name}: ${value}\r\n`),
    );
    server.write(`${sent.method} ${sent.path} HTTP/1.1\r\n${fields.join('')}\r\n`);
    server.write(head);
    server.on('error', () => client.destroy()).pipe(client);
    client.on('error', () => server.destroy()).pipe(server);
    client.once('close', () => server.destroy());
  }

  close(): void {
    this.#agent.destroy();
  }

  #connectionOf({ isAdministrator }: Sent) {
    const [{ hostname, port }, { cert, key, ...trust }] = [new URL(this.access.url), this.access.tls];
    return { host: hostname, port: Number(port || 443), ...trust, ...(isAdministrator && { cert, key }) };
  }

  #headersOf({ headers: { authorization: own, ...headers }, isAdministrator }: Sent): OutgoingHttpHeaders {
    const authorization = isAdministrator ? this.access.authorization : own;
    return { ...headers, host: new URL(this.access.url).host, ...(authorization && { authorization }) };
  }
}
