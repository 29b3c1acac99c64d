/** `troupe up --store … --bus …` is backed up, and restored with an embedded store once both servers are gone. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import Docker from 'dockerode';
import { statePath } from '../../../../../features/backups/cluster/local-cluster.js';
import { dockerHostOf, dockerOptions } from '../../../../../node-agent/containers/docker-address.js';
import { startTestEngine } from '../../../../../tools/test-runner/test-engine.js';
import { findServer } from '../../../../harness/programs/debian-binary.js';
import { ensureTestImage } from '../../../../harness/cluster/images.js';
import { KubectlSession } from '../../../../harness/cluster/kubectl-session.js';
import { noUpstream, runTroupe } from '../../../../harness/cluster/troupe-process.js';
import type { PlatformContext } from '../../../../harness/platforms/platform.js';
import { provideRestic } from '../../../../harness/programs/backup-programs.js';
import { Shop, type Troupe } from './shop.js';

const PASSWORD = 'secret';
/** The machine has a network of its own, so the usual ports are free. */
const SERVERS = {
  'redis-server': ['--bind', '127.0.0.1', '--appendonly', 'yes', '--appendfsync', 'always', '--requirepass', PASSWORD],
  'nats-server': ['--addr', '127.0.0.1'],
};
const SHARED = ['--store', 'redis://127.0.0.1:6379', '--bus', 'nats://127.0.0.1:4222', '--cluster', 'shop'];

export async function checkSharedStore(context: PlatformContext): Promise<void> {
  const { progress } = context;
  await provideRestic();
  const home = mkdtempSync('/var/tmp/troupe-shared-');
  context.teardown(() => rmSync(home, { recursive: true, force: true }));
  const { engine, entering, stop } = await startTestEngine(undefined, { isolateMounts: true, isolateResolvers: true });
  context.teardown(stop);
  if (engine.kind === 'absent') throw new Error(engine.reason);
  await ensureTestImage(new Docker(dockerOptions(engine.docker)));
  const stopServers = await startServers(context, entering, home);
  const env = {
    DOCKER_HOST: dockerHostOf(engine.docker),
    HOME: home,
    KUBECONFIG: `${home}/.troupe/admin.kubeconfig`,
    TROUPE_STORE_PASSWORD: PASSWORD,
  };
  const troupe: Troupe = async (...args) => {
    const { stdout, stderr } = await runTroupe(args, { entering: [...entering, 'env', `--chdir=${home}`], env });
    return stdout + stderr;
  };
  const purge = () => troupe('down', '--purge', '--yes');
  context.teardown(() => purge().catch(() => {}));
  const kubectl = new KubectlSession(`${home}/.troupe/admin.kubeconfig`, undefined, entering);
  const shop = new Shop(kubectl, troupe);

  await progress.step('troupe up', () => troupe('up', '--detach', '--runtime', 'docker', ...SHARED, ...noUpstream));
  await progress.step('Two backups', () => shop.fillAndBackUp([`${home}/target`, '--recovery-file', 'recovery']));
  await progress.step('volume restore', () => shop.restoreVolume());
  await troupe('backup', './objects');
  await progress.step('Another machine on the same store cannot change the backups', async () => {
    rmSync(statePath({ data: `${home}/.troupe` }, 'installation'));
    await assert.rejects(troupe('backup', 'enable', '--recovery-file', 'recovery'), /enabled on another machine/);
  });
  await purge();
  await stopServers();

  const output = await progress.step('Disaster recovery', () => troupe('restore', '--recovery-file', 'recovery'));
  assert.match(output, /has one node and an embedded store/);
  await shop.assertIntact();
  await progress.step('Backups continue', () => troupe('backup', 'resume').then(() => troupe('backup', 'now')));
  await purge();
  await progress.step('A restore from a file', () => troupe('restore', './objects', '--runtime', 'simulated'));
  assert.match(await kubectl.ok('get secret,statefulset -o name'), /secret\/till\s+statefulset.apps\/db/);
}

/** Returns the function that stops them. */
async function startServers(context: PlatformContext, entering: readonly string[], directory: string) {
  const exits: (() => Promise<unknown>)[] = [];
  const stop = () => Promise.all(exits.map((exit) => exit()));
  context.teardown(stop);
  for (const name of ['redis-server', 'nats-server'] as const) {
    const found = findServer(name);
    if (found.binary === undefined) throw new Error(found.why);
    const child = spawn('env', [...entering, 'env', `--chdir=${directory}`, found.binary, ...SERVERS[name]]);
    const closed = once(child, 'close');
    exits.push(() => {
      child.kill();
      return closed;
    });
    await Promise.race([once(child.stdout, 'data'), once(child.stderr, 'data'), closed]);
  }
  return stop;
}
