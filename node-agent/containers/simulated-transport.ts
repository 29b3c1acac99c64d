/** Probes simulated pods. They are found by address and are healthy while their containers run. */
import type { HttpProbeRequest, ProbeTransport } from '../probes/probe-transport.js';
import type { SimulatedListener, SimulatedNetwork } from './simulated-network.js';
import type { SimulatedRuntime } from './simulated-runtime.js';

export class SimulatedTransport implements ProbeTransport {
  /**
   * `node` serves every address that is not a pod's, because hostNetwork pods are probed at the node's address or at
   * localhost.
   */
  constructor(
    private readonly network: SimulatedNetwork,
    private readonly node?: Pick<SimulatedRuntime, 'hostListener'>,
  ) {}

  async http({ host, port }: HttpProbeRequest): Promise<{ status: number; body: string }> {
    const listener = this.#at(host, port);
    if (!listener) throw new Error(`dial tcp ${host}:${port}: connect: no route to host`);
    return listener.healthy() ? { status: 200, body: 'ok' } : { status: 503, body: 'not ready' };
  }

  async tcp(host: string, port: number): Promise<void> {
    if (!this.#at(host, port)?.healthy()) throw new Error(`dial tcp ${host}:${port}: connect: connection refused`);
  }

  async grpc(host: string, port: number): Promise<string> {
    return this.#at(host, port)?.healthy() ? 'SERVING' : 'NOT_SERVING';
  }

  #at(host: string, port: number): SimulatedListener | undefined {
    return this.network.at(host) ?? this.node?.hostListener(port);
  }
}
