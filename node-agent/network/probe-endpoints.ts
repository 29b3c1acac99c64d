/** Probes a Service's endpoints directly, to distinguish a pod that is not listening from incorrect rules. */
import { connect } from 'node:net';
import type { ServiceEndpoint } from '../../networking/services/choose-endpoints.js';
import type { Frontend } from '../../networking/services/frontends.js';
import type { ProbedEndpoint } from '../../networking/services/network-status.js';

const ANSWER_MS = 1_000;
const ENDPOINTS_MAX = 20;

/** Probes only TCP, because UDP gives no sign of whether a packet was received. */
export function probeEndpoints(frontends: readonly Pick<Frontend, 'protocol' | 'ends'>[]): Promise<ProbedEndpoint[]> {
  const all = frontends.filter(({ protocol }) => protocol === 'TCP').flatMap((frontend) => [...frontend.ends]);
  const endpoints = new Map(all.map((end) => [`${end.address} ${end.port}`, end]));
  return Promise.all([...endpoints.values()].slice(0, ENDPOINTS_MAX).map(probeEndpoint));
}

function probeEndpoint({ address, port }: ServiceEndpoint): Promise<ProbedEndpoint> {
  return new Promise((resolve) => {
    const socket = connect({ host: address, port, timeout: ANSWER_MS });
    const settle = (outcome: ProbedEndpoint['outcome']) => {
      socket.destroy();
      resolve({ address, port, outcome });
    };
    socket.once('connect', () => settle('answers'));
    socket.once('timeout', () => settle('is silent'));
    socket.once('error', ({ code }: NodeJS.ErrnoException) =>
      settle(code === 'ECONNREFUSED' ? 'refuses' : 'is silent'),
    );
  });
}
