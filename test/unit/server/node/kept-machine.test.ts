import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { keepMachine, keptMachine, withKept } from '../../../../server/node/kept-machine.js';

const choice = { yes: false };
const docker = { socketPath: '/run/x.sock' };

test('what ran the pods is kept, and simulated nodes that only stood in are not', (t) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-kept-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  t.is(keptMachine(folder), undefined);
  keepMachine(folder, { runtime: 'simulated', nodes: 1, isStandIn: true });
  t.deepEqual(keptMachine(folder), {});
  keepMachine(folder, { runtime: 'docker', docker });
  t.deepEqual(keptMachine(folder), { runtime: 'docker', docker });
  keepMachine(folder, { runtime: 'simulated', nodes: 7 });
  t.deepEqual(keptMachine(folder), { runtime: 'simulated', nodes: 7, docker }, 'down finds the containers yet');
  keepMachine(folder, { runtime: 'docker', docker }, { apiPort: 7443, authorizationMode: 'RBAC' });
  t.deepEqual(keptMachine(folder), { runtime: 'docker', docker, apiPort: 7443, authorizationMode: 'RBAC' });
});

test('flags decide, and what they leave open stays as it was', (t) => {
  const simulated = { runtime: 'simulated', nodes: 7, isShaped: true } as const;
  const nodeShapes = '/data/node-shapes.yaml';
  const now = (flags: object, kept?: Parameters<typeof withKept>[1]) =>
    withKept({ ...choice, ...flags }, kept, '/data');
  t.deepEqual(now({}), choice);
  t.deepEqual(now({}, {}), choice);
  t.deepEqual(now({}, simulated), { ...choice, runtime: 'simulated', nodes: 7, nodeShapes });
  t.deepEqual(now({ nodes: 3 }, simulated), { ...choice, runtime: 'simulated', nodes: 3 });
  t.deepEqual(now({ runtime: 'docker' }, simulated), { ...choice, runtime: 'docker' });
  t.deepEqual(now({ nodeShapes: 'mine.yaml' }, simulated), { ...choice, nodeShapes: 'mine.yaml' });
  t.deepEqual(now({}, { runtime: 'docker', docker }), { ...choice, runtime: 'docker' });
  t.deepEqual(now({ nodes: 3 }, { runtime: 'docker', docker }), { ...choice, runtime: 'simulated', nodes: 3 });
  t.deepEqual(now({ runtime: 'simulated' }, { runtime: 'docker', docker }), { ...choice, runtime: 'simulated' });
});
