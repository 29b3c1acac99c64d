/** What must hold for a node in a container, beyond the main job. The steps use what `runMainJob` leaves running. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { V1Pod, V1PodList } from '@kubernetes/client-node';
import { tarArchive } from '../../../../node-agent/containers/tar-archive.js';
import { until } from '../../../harness/deadlines.js';
import { aPod } from '../../../harness/fixtures/a-workload.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { startImageRegistry } from '../../../harness/servers/start-image-registry.js';
import type { User, UserMachine } from '../../../harness/platforms/user-machine.js';

const LOCAL_IMAGE = 'built-locally:dev';
const NODE_PORT = 30_080;

export const includes = (part: string) => (output: string) => output.includes(part);

export async function expectIngress(user: User, address: string): Promise<void> {
  await until(() => user.request(`http://${address}/`, '--header', 'Host: web.example'), includes('web-'), 60_000);
}

/** The IDs of the main job's running containers. */
export async function containerIds({ kubectl }: User): Promise<unknown[]> {
  const { items } = (await kubectl.in('main-job').get('pods')) as V1PodList;
  return items.map(({ status }) => status?.containerStatuses?.[0]?.containerID);
}

/** One pod from an image that `docker build` has just made, with each kind of volume that needs a mount. */
export async function checkLocalImageAndVolumes(
  { docker, onEngineMachine }: UserMachine,
  { kubectl }: User,
): Promise<void> {
  const content = Buffer.from(`FROM ${TEST_IMAGE}\nCOPY Dockerfile /built\n`);
  const context = tarArchive([{ kind: 'file', name: 'Dockerfile', content, mode: 0o644 }]);
  assert.match(await text(await docker.buildImage(Readable.from([context]), { t: LOCAL_IMAGE })), /Successfully/);
  await onEngineMachine('mkdir -p /run/host/inner; echo of-the-machine > /run/host/inner/word');
  const volumes = [
    { name: 'settings', configMap: { name: 'settings' } },
    { name: 'memory', emptyDir: { medium: 'Memory' } },
    { name: 'host', hostPath: { path: '/var/run/host', type: 'Directory' } },
  ];
  const volumeMounts = [
    { name: 'settings', mountPath: '/etc/colour', subPath: 'colour' },
    { name: 'memory', mountPath: '/memory' },
    { name: 'host', mountPath: '/host', subPath: 'inner' },
  ];
  const command = ['sh', '-c', 'echo has-started; exec sleep 100000'];
  await kubectl.apply(
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings' }, data: { colour: 'green\n' } },
    aPod('mounts', { image: LOCAL_IMAGE, command, container: { volumeMounts }, pod: { volumes } }),
  );
  await kubectl.ok('wait --for=condition=Ready pod/mounts --timeout=60s').catch(async (error: Error) => {
    throw new Error(`${error.message}${await kubectl.ok('describe pod mounts')}`);
  });
  const script = 'head -c 4 /built; echo; cat /etc/colour /host/word; stat -f -c %T /memory';
  assert.equal(await kubectl.ok(['exec', 'mounts', '--', 'sh', '-c', script]), 'FROM\ngreen\nof-the-machine\ntmpfs\n');
}

/** A hostNetwork pod passes its probe and reaches the API by name; it and a NodePort are on localhost. */
export async function checkNodeNetwork(user: User): Promise<void> {
  const { kubectl } = user;
  const command = [
    'sh',
    '-c',
    'mkdir /tmp/www; echo on-the-node > /tmp/www/index.html; exec httpd -f -p 9090 -h /tmp/www',
  ];
  const container = { readinessProbe: { httpGet: { port: 9_090 }, periodSeconds: 1 } };
  const ports = [{ port: 80, targetPort: 8_080, nodePort: NODE_PORT }];
  const spec = { type: 'NodePort', selector: { app: 'web' }, ports };
  await kubectl.in('main-job').apply({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'outside' }, spec });
  await kubectl.apply(
    aPod('on-node', {
      image: TEST_IMAGE,
      command,
      container,
      pod: { hostNetwork: true, dnsPolicy: 'ClusterFirstWithHostNet' },
    }),
  );
  await kubectl.ok('wait --for=condition=Ready pod/on-node --timeout=60s');
  await until(() => user.request('http://127.0.0.1:9090/'), includes('on-the-node'), 15_000);
  await until(() => user.request(`http://127.0.0.1:${NODE_PORT}/`), includes('web-'), 15_000);
  assert.match(await kubectl.ok('exec on-node -- wget -qO- http://web.main-job'), /^web-/);
  await kubectl.ok('wait --for=condition=DataPathReady node --all --timeout=60s'); // That includes the API.
}

/** The user logs in while the cluster runs. The helper exists only on the user's machine. */
export async function checkCredentialHelper(
  { engineNetwork }: UserMachine,
  { kubectl, dataDirectory }: User,
): Promise<void> {
  const files = {
    '.docker/config.json': '{"credsStore": "keychain"}',
    'bin/docker-credential-keychain': `#!/bin/sh\necho '{"Username": "ann", "Secret": "open-sesame"}'\n`,
  };
  for (const [name, content] of Object.entries(files)) {
    const file = path.join(dataDirectory, '..', name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, content, { mode: 0o755 });
  }
  const registry = await startImageRegistry(5_000, ['ann:open-sesame'], engineNetwork);
  try {
    await kubectl.apply(aPod('helped', { image: `${registry.host}/helped-0`, command: ['/busybox', 'sleep', '1000'] }));
    await kubectl.ok('wait --for=condition=Ready pod/helped --timeout=60s');
  } finally {
    await registry.stop();
  }
}

export async function checkCommands(user: User): Promise<void> {
  assert.match(await user.troupe('status'), /\.troupe +https:\S+ +1 +docker/);
  assert.match(await user.troupe('k', 'logs', 'mounts'), /has-started/);
  assert.match(await user.troupe('doctor'), /^0 bad/m);
  await until(() => user.troupe('logs', '--grep', 'has-started'), includes('has-started'), 30_000);
  await until(() => user.troupe('logs', '--events'), includes('Scheduled'), 30_000);
  const [link = ''] = /http:\S+/.exec(await user.troupe('dashboard', '--print')) ?? [];
  assert.match(await user.request(new URL(link).origin), /<html/);
  await until(
    async () => (await user.kubectl.run('top pod mounts')).stdout,
    (table) => /mounts +\d+m/.test(table),
    60_000,
  );
  const pod = (await user.kubectl.get('pod mounts')) as V1Pod;
  assert.equal(pod.status?.containerStatuses?.[0]?.restartCount, 0);
}

/** The harness keeps kubectl's cache beside the kubeconfig. */
export const filesLeftBy = ({ dataDirectory }: User): string[] =>
  existsSync(dataDirectory) ? readdirSync(dataDirectory).filter((name) => name !== 'kubectl-cache') : [];
