/**
 * An external client. It sends requests with real bodies through the gateway's core, and returns the response, or that
 * the outcome is unknown.
 */
import type { ResponseSink } from '../../gateway/api-request.js';
import { sleep } from '../../runtime/process/clock.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { requestOf } from '../../simulator/cluster/request-of.js';
import type { Cluster } from './cluster.js';
import type { SimProcess } from '../../simulator/world/sim-process.js';
import { responseObject } from '../../simulator/cluster/response-object.js';

/** refused: no server was running, so the request had no effect. unknown: it may have taken effect. */
export type Answer =
  | { readonly kind: 'answered'; readonly code: number; readonly body: KubeObject }
  | { readonly kind: 'refused' }
  | { readonly kind: 'unknown' };

export interface WatchHandlers {
  readonly onEvent: (event: { type: string; object: KubeObject }) => void;
  readonly onEnd: (why: Answer | { readonly kind: 'ended' }) => void;
}

export class ApiClient {
  readonly #life: SimProcess;

  constructor(
    private readonly cluster: Pick<Cluster, 'world' | 'serving' | 'faults'>,
    name: string,
  ) {
    this.#life = cluster.world.life(`client ${name}`);
  }

  sleep(ms: number): Promise<void> {
    return sleep(this.#life.clock, ms);
  }

  async request(method: string, target: string, body?: object, contentType = 'application/json'): Promise<Answer> {
    const answer = await this.#send(method, target, body, contentType);
    const text =
      answer.kind === 'answered'
        ? `${answer.code} ${answer.body.metadata?.resourceVersion ?? ''} ${(answer.body as { message?: string }).message ?? ''}`
        : answer.kind;
    this.cluster.world.trace.add(`${this.#life.name} ${method} ${target} → ${text}`);
    return answer;
  }

  async #send(method: string, target: string, body: object | undefined, contentType: string): Promise<Answer> {
    const process = this.cluster.serving;
    await this.sleep(this.cluster.faults.latencyMs());
    if (!process || this.cluster.serving !== process) return { kind: 'refused' };
    return new Promise((resolve) => {
      process.life.onDeath(() => resolve({ kind: 'unknown' }));
      void process.gateway!.server.handle(requestOf(method, target, body, contentType)).then((response) => {
        // The response is still lost if the process dies while it is in transit.
        this.#life.clock.after(this.cluster.faults.latencyMs(), () =>
          resolve({ kind: 'answered', code: response.status, body: responseObject(response) }),
        );
      });
    });
  }

  /** The watch stops when the process dies, the server closes it, or the response is an error. */
  async watch(target: string, { onEvent, onEnd }: WatchHandlers): Promise<void> {
    const process = this.cluster.serving;
    await this.sleep(this.cluster.faults.latencyMs());
    if (!process || this.cluster.serving !== process) return onEnd({ kind: 'refused' });
    let isOver = false;
    const end = (why: Answer | { readonly kind: 'ended' }) => {
      if (!isOver) onEnd(why);
      isOver = true;
    };
    process.life.onDeath(() => end({ kind: 'unknown' }));
    const response = await process.life.whileAlive(
      process.gateway!.server.handle(requestOf('GET', target, undefined, '')),
    );
    if (!response.run) return end({ kind: 'answered', code: response.status, body: responseObject(response) });
    const closers: (() => void)[] = [];
    const sink: ResponseSink = {
      queuedBytes: 0,
      write: (bytes) => {
        for (const line of Buffer.from(bytes).toString().split('\n'))
          if (line !== '' && !isOver) onEvent(JSON.parse(line) as { type: string; object: KubeObject });
        return true;
      },
      end: () => {
        for (const close of closers.splice(0)) close();
        end({ kind: 'ended' });
      },
      abort: () => sink.end(),
      onDrain: (fn) => fn(),
      onClose: (fn) => (isOver ? fn() : void closers.push(fn)),
    };
    response.run(sink);
  }
}
