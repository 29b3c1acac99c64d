import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import {
  persistMachine,
  readPersistedMachine,
  withPersistedDefaults,
} from '../../../../server/node/persisted-machine.js';

const choice = { yes: false };
const docker = { socketPath: '/run/x.sock' };

test('the runtime is persisted, unless simulated nodes were only a fallback', (t) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-kept-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  t.is(readPersistedMachine(folder), undefined);
  persistMachine(folder, { runtime: 'simulated', nodes: 1, isStandIn: true });
  t.deepEqual(readPersistedMachine(folder), {});
  persistMachine(folder, { runtime: 'docker', docker });
  t.deepEqual(readPersistedMachine(folder), { runtime: 'docker', docker });
  persistMachine(folder, { runtime: 'simulated', nodes: 7 });
  t.deepEqual(
    readPersistedMachine(folder),
    { runtime: 'simulated', nodes: 7, docker },
    'the Docker address is kept so that down can find the containers',
  );
  persistMachine(folder, { runtime: 'docker', docker }, { apiPort: 7443, authorizationMode: 'RBAC' });
  t.deepEqual(readPersistedMachine(folder), { runtime: 'docker', docker, apiPort: 7443, authorizationMode: 'RBAC' });
});

test('flags override persisted settings, which supply the defaults', (t) => {
  const simulated = { runtime: 'simulated', nodes: 7, isShaped: true } as const;
  const nodeShapes = '/data/node-shapes.yaml';
  const now = (flags: object, kept?: Parameters<typeof withPersistedDefaults>[1]) =>
    withPersistedDefaults({ ...choice, ...flags }, kept, '/data');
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
