/**
 * Detects whether a terminating pod still receives new connections. Other nodes learn of the termination slightly later
 * than its own node, or much later if their agent is restarting, so a process that exited immediately would refuse
 * their clients. The check is local, so its cost does not depend on the cluster's size.
 */
import { readFileSync } from 'node:fs';
import type { Clock } from '../../runtime/process/clock.js';
import type { NetworkNamespace } from '../containers/pod-interfaces.js';
import { findProcessIn } from './network-namespace.js';

/** The time without a new connection after which the pod counts as drained. */
const QUIET_MS = 200;
/**
 * Bounds the wait: clients that use the pod's IP directly never stop connecting, nor do those of a Service's last pod.
 */
const WAIT_MAX_MS = 5_000;

export class NewClients {
  #firstMs: number | undefined;
  #lastMs = Number.NEGATIVE_INFINITY;
  #count = 0;

  /** `accepted` returns the total number of connections that the pod has accepted. */
  constructor(
    private readonly accepted: () => number,
    private readonly clock: Pick<Clock, 'monotonic'>,
  ) {}

  /** Poll this from the start of termination. A pod that never had a client does not wait. */
  areArriving(): boolean {
    const [now, count] = [this.clock.monotonic(), this.accepted()];
    this.#firstMs ??= now;
    if (count > this.#count) [this.#count, this.#lastMs] = [count, now];
    return now - this.#lastMs < QUIET_MS && now - this.#firstMs < WAIT_MAX_MS;
  }
}

/** Returns a function that counts the connections accepted in a namespace. Only a process in it can show them. */
export function acceptedIn(namespace: NetworkNamespace): () => number {
  let pid: number | undefined;
  return () => {
    pid = findProcessIn(namespace, pid);
    return pid === undefined ? 0 : acceptedBy(pid);
  };
}

/** Returns the number of TCP connections accepted in a process's network namespace, or 0 if the process has exited. */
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
