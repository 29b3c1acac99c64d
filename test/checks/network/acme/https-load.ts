/** Clients that verify the certificate and never retry. Half of them keep their connection, and half send POSTs. */
import { Agent } from 'node:https';
import { setTimeout as pause } from 'node:timers/promises';
import { type ProxyPorts, type ProxyRequest, requestProxy } from '../../../harness/cluster/ingress-proxy-fixture.js';

const CLIENTS = 8;
const FAILURES_MAX = 50;
/** A request that hangs has failed too. */
const REQUEST_MS_MAX = 30_000;

export class HttpsLoad {
  /** What the test is doing, for the failures' texts. */
  step = '';
  requests = 0;
  readonly failures: string[] = [];
  readonly bodies = new Set<string>();
  readonly certificates = new Set<string>();
  readonly #clients: readonly Promise<void>[];
  #isOver = false;

  constructor(
    private readonly ports: ProxyPorts,
    target: Pick<ProxyRequest, 'host' | 'path'>,
    private readonly ca: string,
    private readonly expectedBody: RegExp,
  ) {
    this.#clients = Array.from({ length: CLIENTS }, async (_, i) => {
      const agent = new Agent({ keepAlive: i < CLIENTS / 2, maxCachedSessions: 0 });
      // The proxy repeats no POST, so it cannot hide a broken one.
      while (!this.#isOver) await this.#send({ ...target, agent, isTls: true, method: i % 2 ? 'POST' : 'GET' });
      agent.destroy();
    });
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#clients);
  }

  async #send(request: ProxyRequest): Promise<void> {
    this.requests++;
    try {
      const connection = { ca: this.ca, rejectUnauthorized: true, signal: AbortSignal.timeout(REQUEST_MS_MAX) };
      const { status, body, fingerprint } = await requestProxy(this.ports, { ...request, connection });
      if (status !== 200 || !this.expectedBody.test(body)) throw new Error(`${status} ${body}`);
      this.bodies.add(body);
      if (fingerprint) this.certificates.add(fingerprint);
    } catch (error) {
      if (this.failures.length < FAILURES_MAX)
        this.failures.push(`${this.step}: ${request.method}: ${(error as Error).message}`);
      await pause(500);
    }
  }
}
