/** Connects to the ends of a Service as a probe does, to tell apart a pod that doesn't listen there from rules that lead elsewhere. */
import { connect } from 'node:net';
import type { ServiceEndpoint } from '../../networking/services/choose-endpoints.js';
import type { Frontend } from '../../networking/services/frontends.js';
import type { ProbedEndpoint } from '../../networking/services/network-status.js';

const ANSWER_MS = 1_000;
const ENDS_MAX = 20;

/** TCP alone: nobody can tell whether UDP is heard. */
export function triedEnds(fronts: readonly Frontend[]): Promise<ProbedEndpoint[]> {
  const all = fronts.filter(({ protocol }) => protocol === 'TCP').flatMap((front) => [...front.ends]);
  const ends = new Map(all.map((end) => [`${end.address} ${end.port}`, end]));
  return Promise.all([...ends.values()].slice(0, ENDS_MAX).map(tried));
}

function tried({ address, port }: ServiceEndpoint): Promise<ProbedEndpoint> {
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
