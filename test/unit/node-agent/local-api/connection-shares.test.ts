import { Socket } from 'node:net';
import test from 'ava';
import { LocalApi, type LocalApiDependencies } from '../../../../node-agent/local-api/local-api.js';

test("the pods of one namespace leave half of the node's connections to others", (t) => {
  const pods = ['team', 'team', 'team', 'team', 'team', 'shop'].map((namespace, i) => ({
    pod: { metadata: { namespace, uid: `${i}` }, spec: {} },
    addresses: [`10.0.0.${i}`],
  }));
  const api = new LocalApi({
    files: { saved: new Map(), write: () => {} },
    link: { dial: () => new Promise(() => {}) },
    createIdentity: () => ({}),
    pods: () => pods,
    isAllowed: () => true,
  } as unknown as LocalApiDependencies);
  const isAccepted = (value: string | undefined) => {
    const socket = Object.defineProperty(new Socket(), 'remoteAddress', { value }).on('error', () => {});
    api.accept(socket);
    return !socket.destroyed;
  };
  const counts = pods.map(({ addresses }) => Array.from({ length: 256 }, () => addresses[0]).filter(isAccepted).length);
  t.deepEqual(counts, [256, 256, 256, 256, 0, 256]);
});
