/** Clients that continuously send requests through the ingress proxy in several protocols, and record the results. */
import http from 'node:http';
import http2 from 'node:http2';
import { setTimeout as pause } from 'node:timers/promises';
import type { ProxyPorts } from '../../harness/cluster/ingress-proxy-fixture.js';

export const HOSTS = { web: 'web.example', calls: 'calls.example' } as const;

const DEADLINE_MS = 15_000;
const FAILURES_MAX = 200;
const PAUSE_MS = 5;
/** The server did not process the stream, so any client retries it (RFC 9113, 8.7). */
const REFUSED = 'NGHTTP2_REFUSED_STREAM';
const ECHO_MS = 100;

export class IngressClients {
  /** Response counts, by keys such as `http/1.1 200`. */
  readonly answers: Record<string, number> = {};
  readonly failures: string[] = [];
  #isOver = false;
  readonly #running: Promise<void>[] = [];

  constructor(private readonly ports: Required<ProxyPorts>) {}

  start(): void {
    const agent = new http.Agent({ keepAlive: true, maxSockets: 4 });
    for (let i = 0; i < 4; i++) this.#running.push(this.#repeat('http/1.1', () => this.#page(agent)));
    this.#running.push(this.#repeat('http/2', this.#overHttp2('/', {}, HOSTS.web)));
    const grpc = { ':method': 'POST', 'content-type': 'application/grpc', te: 'trailers' };
    this.#running.push(this.#repeat('grpc', this.#overHttp2('/shop.Cart/Get', grpc, HOSTS.calls)));
    for (let i = 0; i < 3; i++) this.#running.push(this.#repeat('websocket', () => this.#webSocket()));
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#running);
  }

  async #repeat(kind: string, ask: () => Promise<string>): Promise<void> {
    while (!this.#isOver) {
      const startMs = Date.now();
      const answer = await ask().catch((error: NodeJS.ErrnoException) => `${error.code ?? ''} ${error.message}`);
      if (answer.endsWith(REFUSED)) continue;
      const key = `${kind} ${answer}`;
      this.answers[key] = (this.answers[key] ?? 0) + 1;
      const isSuccess = answer === '200' || answer === 'ended by its pod';
      if (!isSuccess && this.failures.length < FAILURES_MAX)
        this.failures.push(`${new Date(startMs).toISOString()} ${key} after ${Date.now() - startMs} ms`);
      await pause(PAUSE_MS);
    }
  }

  #page(agent: http.Agent): Promise<string> {
    const { promise, resolve, reject } = Promise.withResolvers<string>();
    const options = { host: this.ports.address, port: this.ports.http, agent, headers: { host: HOSTS.web } };
    const request = http.get({ ...options, timeout: DEADLINE_MS }, (response) => {
      response.resume().on('error', reject);
      response.on('end', () => resolve(String(response.statusCode)));
    });
    request.on('timeout', () => request.destroy(new Error('no answer')));
    request.on('error', reject);
    return promise;
  }

  /** Like any client, sends no new requests on a session after GOAWAY. */
  #overHttp2(url: string, headers: http2.OutgoingHttpHeaders, host: string): () => Promise<string> {
    let session: http2.ClientHttp2Session | undefined;
    return () => {
      if (!session || session.closed || session.destroyed) {
        const opened = http2.connect(`https://${this.ports.address}:${this.ports.https}`, {
          servername: host,
          rejectUnauthorized: false,
        });
        opened.on('goaway', () => opened.close()).on('error', () => {});
        session = opened;
      }
      if (this.#isOver) session.close();
      const { promise, resolve, reject } = Promise.withResolvers<string>();
      const used = session;
      const stream = used.request({ ':path': url, ':authority': host, ...headers });
      let [status, call] = ['', '0'];
      stream.on('response', (answer) => (status = String(answer[':status'])));
      stream.on('trailers', (trailers) => (call = String(trailers['grpc-status'])));
      stream.setTimeout(DEADLINE_MS, () => stream.destroy(new Error('no answer')));
      stream.on('error', (error) => {
        used.close();
        reject(error);
      });
      stream.on('close', () => reject(new Error('closed without an answer')));
      stream.resume().on('end', () => resolve(call === '0' ? status : `grpc-status ${call}`));
      if (headers[':method'] === 'POST') stream.end(Buffer.from([0, 0, 0, 0, 0]));
      else stream.end();
      return promise;
    };
  }

  /** Resolves when the pod sends `goodbye`, or when the test is over. */
  async #webSocket(): Promise<string> {
    const headers = {
      host: HOSTS.web,
      connection: 'upgrade',
      upgrade: 'websocket',
      'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==',
      'sec-websocket-version': '13',
    };
    const request = http.get({ host: this.ports.address, port: this.ports.http, agent: false, headers });
    let heard = '';
    const socket = await new Promise<import('node:stream').Duplex>((resolve, reject) => {
      request.on('error', reject).on('upgrade', (_, upgraded, first) => {
        heard += first; // Data that arrived with the upgrade response.
        resolve(upgraded);
      });
      request.on('response', ({ statusCode }) => reject(new Error(`no upgrade: ${statusCode}`)));
    });
    let isCut = false;
    socket.on('data', (data: Buffer) => (heard += data)).on('error', () => {});
    socket.on('close', () => (isCut = true)).on('end', () => (isCut = true));
    try {
      for (let said = ''; !this.#isOver && !heard.includes('goodbye'); said += 'x') {
        if (isCut) throw new Error('cut while its pod lives');
        socket.write('x');
        await pause(ECHO_MS);
        if (heard.length + DEADLINE_MS / ECHO_MS < said.length) throw new Error('silent');
      }
      return 'ended by its pod';
    } finally {
      socket.destroy();
    }
  }
}
