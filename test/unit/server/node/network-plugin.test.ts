import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import {
  externalNetworkOf,
  findNetworkPluginProblem,
  findSettingsPluginProblem,
} from '../../../../server/flags/network-plugin-flags.js';
import { isRuntimeChanged, persistMachine, readPersistedMachine } from '../../../../server/node/persisted-machine.js';
import { resolveMachineOptions } from '../../../../server/node/resolve-machine-options.js';
import { Progress } from '../../../../server/process/progress.js';

const before = { services: 'external', policies: 'troupe' } as const;

test('each network choice stays until a flag changes it', (t) => {
  t.is(externalNetworkOf({}, undefined), undefined);
  t.deepEqual(externalNetworkOf({ networkPlugin: 'external' }, undefined), { services: 'troupe', policies: 'troupe' });
  t.deepEqual(externalNetworkOf({ networkPolicies: 'external' }, before), {
    services: 'external',
    policies: 'external',
  });
  t.is(externalNetworkOf({ networkPlugin: 'troupe' }, before), undefined);
});

test('flags that would have no effect are refused with a fix', (t) => {
  const runtime = 'containerd';
  t.is(findNetworkPluginProblem({ runtime: 'docker', serviceProxy: 'troupe' }), undefined);
  t.is(findNetworkPluginProblem({ runtime, networkPolicies: 'external' }, before), undefined);
  t.regex(findNetworkPluginProblem({ runtime, networkPolicies: 'external' })!, /^--network-policies external requires/);
  t.regex(findNetworkPluginProblem({ runtime: 'docker' }, before)!, /Docker.*use --runtime containerd/);
  t.regex(findNetworkPluginProblem({ runtime, network: 'off' }, before)!, /^--network off/);
  t.regex(findNetworkPluginProblem({ runtime, serviceDriver: 'ipvs' }, before)!, /use --service-driver nftables/);
  t.regex(findSettingsPluginProblem({ '--network-plugin': ['troupe', 'external'] }, 'docker')!, /Docker/);
  t.is(findSettingsPluginProblem({ '--network-plugin': ['external'] }, 'simulated'), undefined);
});

test('only another network plug-in replaces the pods, and a simulated start does not forget it', async (t) => {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-test-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  await t.throwsAsync(resolveMachineOptions({ networkPlugin: 'external', yes: false }, directory, new Progress()), {
    message: /does not work with Docker/,
  });
  persistMachine(directory, { runtime: 'containerd', externalNetwork: before });
  persistMachine(directory, { runtime: 'simulated', nodes: 1 });
  t.deepEqual(readPersistedMachine(directory)?.externalNetwork, before);
  t.true(isRuntimeChanged({ runtime: 'containerd' }, directory));
  t.false(isRuntimeChanged({ runtime: 'containerd', externalNetwork: { ...before, services: 'troupe' } }, directory));
});
