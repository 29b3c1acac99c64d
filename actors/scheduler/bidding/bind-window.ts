/**
 * Bounds the bind requests that a host's bidders have in flight. Thousands at once would time out in the queues of other
 * hosts, and their retries would leave this host no time to read the replies.
 */
import { Limiter } from '../../../runtime/process/limiter.js';

const IN_FLIGHT_MAX = 384;
/** Leaves room for others while one namespace's binds wait for its host or its webhooks. */
const PER_NAMESPACE_MAX = 256;
/** This many binds of a namespace overtake the backlogs of others. */
const URGENT_PER_NAMESPACE = 4;

export class BindWindow {
  readonly #all = new Limiter(IN_FLIGHT_MAX);
  readonly #byNamespace = new Map<string, { readonly limiter: Limiter; binds: number }>();

  async run<T>(namespace: string, bind: () => Promise<T>): Promise<T> {
    const own = this.#byNamespace.get(namespace) ?? { limiter: new Limiter(PER_NAMESPACE_MAX), binds: 0 };
    if (own.binds++ === 0) this.#byNamespace.set(namespace, own);
    const isUrgent = own.binds <= URGENT_PER_NAMESPACE;
    try {
      return await own.limiter.run(() => this.#all.run(bind, isUrgent));
    } finally {
      if (--own.binds === 0) this.#byNamespace.delete(namespace);
    }
  }
}
