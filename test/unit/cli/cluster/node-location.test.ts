import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { locateNode } from '../../../../cli/cluster/node-location.js';
import type { UpOptions } from '../../../../cli/flags/up/up-options.js';
import type { EngineLocation } from '../../../../server/node/runtimes/docker-location.js';
import { Progress } from '../../../../server/process/progress.js';

class SilentProgress extends Progress {
  override print(): void {}
}

/** Returns `off`, `on` or the error. The engine's socket does not exist, so `on` shows as the failure to reach it. */
async function locate(t: ExecutionContext, engineLocation: EngineLocation, flags: Partial<UpOptions>, file?: string) {
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-test-'));
  t.teardown(() => rmSync(data, { recursive: true }));
  const docker = { socketPath: path.join(data, 'engine.sock') };
  if (file) writeFileSync(path.join(data, file), JSON.stringify({ docker }));
  const options = { data, demo: false, yes: false, cluster: 'troupe', ...flags };
  return locateNode({ runtime: 'docker', docker, engineLocation }, options, data, new SilentProgress()).then(
    () => 'off',
    ({ message }: Error) => (message.includes(docker.socketPath) ? 'on' : message),
  );
}

test('a new cluster gets a node in a container by default only if the engine is on another machine', async (t) => {
  t.is(await locate(t, 'elsewhere', {}), 'on');
  t.is(await locate(t, 'here', {}), 'off');
  t.is(await locate(t, 'rootless', {}), 'off');
  t.is(await locate(t, 'here', { nodeContainer: 'on' }), 'on');
  t.is(await locate(t, 'elsewhere', { nodeContainer: 'off' }), 'off');
});

test('a cluster that has run containers keeps the location of its node, and refuses the other', async (t) => {
  for (const file of ['machine.json', 'agent.json']) {
    t.is(await locate(t, 'elsewhere', {}, file), 'off');
    t.regex(await locate(t, 'elsewhere', { nodeContainer: 'on' }, file), /created with --node-container off/);
  }
  t.is(await locate(t, 'here', {}, 'node-container.json'), 'on');
  t.regex(await locate(t, 'here', { nodeContainer: 'off' }, 'node-container.json'), /created with --node-container on/);
});

test('a flag that a node in a container cannot honour is refused, or keeps the default from choosing one', async (t) => {
  const flags = { shutdownGracePeriod: '30s' };
  t.regex(await locate(t, 'here', { ...flags, nodeContainer: 'on' }), /^--shutdown-grace-period does not work/);
  t.is(await locate(t, 'elsewhere', flags), 'off');
});
