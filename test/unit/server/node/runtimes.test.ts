import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import {
  isRuntimeChanged,
  persistMachine,
  readPersistedMachine,
  withPersistedDefaults,
} from '../../../../server/node/persisted-machine.js';
import { findHandlers } from '../../../../server/node/runtimes/containerd-handlers.js';
import { parseRuntimeName } from '../../../../server/flags/runtime-name.js';

test('a socket is a path with or without unix://, and nothing that a systemd unit would expand', (t) => {
  for (const text of ['/run/crio/crio.sock', 'unix:///run/crio/crio.sock'])
    t.is(parseRuntimeName(text), 'unix:///run/crio/crio.sock');
  for (const text of [
    '',
    'crio',
    'unix://a.sock',
    'tcp://127.0.0.1:1',
    '/run/a b',
    '/run/%i',
    '/$a',
    `/${'a'.repeat(107)}`,
  ])
    t.is(parseRuntimeName(text), undefined, text);
});

test('handlers are named after the installed programs and shims', (t) => {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-handlers-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  for (const name of ['runc', 'containerd-shim-runc-v2', 'containerd-shim-runsc-v1', 'containerd-shim', 'ls'])
    writeFileSync(path.join(directory, name), '');
  t.deepEqual(findHandlers([path.join(directory, 'absent'), directory]), [
    { name: 'runc', type: 'io.containerd.runc.v2', program: path.join(directory, 'runc') },
    { name: 'runsc', type: 'io.containerd.runsc.v1' },
  ]);
});

test('the runtime is remembered, and a simulated start does not forget where the containers are', (t) => {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-machine-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  persistMachine(directory, { runtime: 'containerd' });
  t.is(withPersistedDefaults({ yes: false }, readPersistedMachine(directory), directory).runtime, 'containerd');
  persistMachine(directory, { runtime: 'simulated', nodes: 1 });
  const changes = () =>
    (['docker', 'containerd', 'simulated'] as const).filter((runtime) => isRuntimeChanged({ runtime }, directory));
  t.deepEqual(changes(), ['docker']);
  persistMachine(directory, { runtime: 'docker', docker: { socketPath: '/docker.sock' } });
  t.deepEqual(changes(), ['containerd']);
});
