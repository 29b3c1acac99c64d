/**
 * Whether new connections still come to a pod that is about to end. Other nodes hear of that a moment later than its own, or much later where their agent is just being started again:
 * a program that ends at once would refuse their clients. Nobody is asked, so it costs the same in a cluster of any size.
 */
import { readFileSync } from 'node:fs';
import type { Clock } from '../../runtime/process/clock.js';

/** Without a connection. */
const QUIET_MS = 200;
/** Clients that know the pod's own address never stop coming, nor do those of a Service's last pod. */
const WAIT_MAX_MS = 5_000;

export class NewClients {
  #firstMs: number | undefined;
  #lastMs = Number.NEGATIVE_INFINITY;
  #count = 0;

  /** `accepted`: how many connections the pod has had. */
  constructor(
    private readonly accepted: () => number,
    private readonly clock: Pick<Clock, 'monotonic'>,
  ) {}

  /** To be asked again and again, from when the pod is to end. One that never had a client needn't wait. */
  areComing(): boolean {
    const [now, count] = [this.clock.monotonic(), this.accepted()];
    this.#firstMs ??= now;
    if (count > this.#count) [this.#count, this.#lastMs] = [count, now];
    return now - this.#lastMs < QUIET_MS && now - this.#firstMs < WAIT_MAX_MS;
  }
}

/** Those of TCP in the network of a process, as the kernel counts them; none once it has ended. */
export function acceptedBy(pid: number): number {
  try {
    const [names = [], counts = []] = Array.from(
      readFileSync(`/proc/${pid}/net/snmp`, 'utf8').matchAll(/^Tcp: (.*)$/gm),
      ([, line = '']) => line.split(' '),
    );
    return Number(counts[names.indexOf('PassiveOpens')] ?? 0);
  } catch {
    return 0;
  }
}
