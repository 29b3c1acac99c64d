/**
 * The members' process. Each member joins with its own token, and runs the real agent on its own TLS connection.
 * Its cluster is a model without pods, which reports each rollout twice: as started, and as available.
 */
import { subscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { newUserKey } from '../../bus/user-keys.js';
import { requestMembership } from '../../features/federation/member-agent/transport/hub-client.js';
import { runSession } from '../../features/federation/member-agent/transport/run-agent.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { SystemTurn } from '../../runtime/process/turn.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { ModelledMember } from '../../test/harness/stage/modelled-member.js';
import { answerParent } from '../harness/subprocess.js';
import { Arrivals } from './arrivals.js';

export interface MemberToken {
  readonly id: string;
  readonly secret: string;
}

export type MembersCommand =
  | { readonly kind: 'join'; readonly place: string; readonly caPem: string; readonly tokens: readonly MemberToken[] }
  | { readonly kind: 'arrived'; readonly count: number }
  | { readonly kind: 'bytes' };

const NODES = 3;
const POD_START_MS = 50;

/** Making a key takes longer than a join, and the hub does the same work if all members share one. */
const { seed, publicKey } = newUserKey();
const arrivals = new Arrivals();
const sockets: Socket[] = [];
const ports = { clock: new SystemClock(), random: new SystemRandom(), turn: new SystemTurn(), logger: silentLogger };

// The TCP sockets below TLS, so that its records and handshakes are counted.
subscribe('net.client.socket', (message) => {
  const { socket } = message as { socket: Socket };
  if (!(socket instanceof TLSSocket)) sockets.push(socket);
});

function rollOut(api: ModelledMember, { metadata: { namespace, name, generation } }: KubeObject): void {
  const report = (isAvailable: boolean) => {
    const deployment = api.find('Deployment', namespace, name);
    if (!deployment || deployment.metadata.generation !== generation) return;
    const { replicas } = deployment['spec'];
    const ready = isAvailable ? replicas : 0;
    const reason = isAvailable ? 'NewReplicaSetAvailable' : 'ReplicaSetUpdated';
    const conditions = [
      { type: 'Available', status: isAvailable ? 'True' : 'False', reason },
      { type: 'Progressing', status: 'True', reason },
    ];
    const counts = { replicas, updatedReplicas: replicas, readyReplicas: ready, availableReplicas: ready };
    api.put({ ...deployment, status: { observedGeneration: generation, ...counts, conditions } });
  };
  setImmediate(() => {
    report(false);
    setTimeout(report, POD_START_MS, true);
  });
}

async function join(place: string, caPem: string, token: MemberToken): Promise<void> {
  const { name } = await requestMembership({ place, proxy: undefined }, caPem, { ...token, publicKey });
  const api = new ModelledMember();
  const status = { allocatable: { cpu: '16', memory: '64Gi', pods: '110' } };
  for (let i = 0; i < NODES; i++) api.put({ apiVersion: 'v1', kind: 'Node', metadata: { name: `node-${i}` }, status });
  api.onChange = (object, before) => {
    if (object?.kind !== 'Deployment' || object.metadata.generation === before?.metadata.generation) return;
    arrivals.record();
    rollOut(api, object);
  };
  const membership = { name, seed, places: [place], caPem, isBuiltIn: false };
  const endpoint = () => Promise.reject(new Error('a modelled member has no API server to proxy to'));
  const options = { ...ports, endpoint, proxy: undefined, isBuiltIn: false };
  void runSession(() => membership, api, options, new AbortController().signal);
}

answerParent((command: MembersCommand) => {
  if (command.kind === 'arrived') return arrivals.take(command.count);
  if (command.kind === 'bytes') return sockets.reduce((sum, one) => sum + one.bytesRead + one.bytesWritten, 0);
  return Promise.all(command.tokens.map((token) => join(command.place, command.caPem, token)));
});
