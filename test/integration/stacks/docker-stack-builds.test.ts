/** What the builds of a stack contain, and which of them remain. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import Docker from 'dockerode';
import { buildBusyboxImage } from '../../../node-agent/containers/docker/local-image.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { StackCli } from '../../harness/cluster/stack-cli.js';

const check = await onCluster({ runtime: 'docker' });

const BASE = 'troupe/test-stack-base:1';

check('builds lack the data directory, and only those for two rollbacks remain', async (t, { troupe }) => {
  const docker = new Docker();
  await buildBusyboxImage(docker, BASE);
  const project = mkdtempSync(path.join(tmpdir(), 'troupe-builds-'));
  t.teardown(() => rmSync(project, { recursive: true }));
  mkdirSync(path.join(project, '.troupe'));
  writeFileSync(path.join(project, '.troupe/admin.kubeconfig'), 'key');
  writeFileSync(path.join(project, 'Dockerfile'), `FROM ${BASE}\nCOPY . /app\n`);
  const stack = new StackCli(troupe.kubeconfig, project, { DOCKER_BUILDKIT: '0' });
  for (const version of '1234') {
    writeFileSync(path.join(project, 'version'), version);
    await stack.deploy('builds', { services: { web: { build: '.', command: 'sleep 9999', stop_signal: 'SIGKILL' } } });
  }
  t.is((await stack.ok('exec builds web ls -A /app')).stdout, '.dockerignore\nDockerfile\nversion\n');
  t.is((await docker.listImages({ filters: { reference: ['builds-web'] } })).length, 3);
  t.is((await troupe.kubectl.in('builds').get('replicasets')).items.length, 3);
  for (let i = 0; i < 2; i++) await stack.ok('rollback builds');
  t.regex(await stack.fails('rollback builds'), /the earlier build of service web has been deleted/);
  t.is((await stack.ok('exec builds web cat /app/version')).stdout, '2');
});
