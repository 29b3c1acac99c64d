import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import {
  releaseKubeletDirectory,
  claimKubeletDirectory,
} from '../../../../node-agent/volumes/csi/kubelet-directory.js';
import { mountsBelow, unmountBelow } from '../../../../node-agent/volumes/mounts.js';
import { PublishedVolumes } from '../../../../node-agent/volumes/published-volumes.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import type { PersistentVolume, Pod } from '../../../../schemas/meta/object.js';
import { asRoot } from '../../../harness/skip-if.js';

const CLAIM = 'volumes/kubernetes.io~local-volume/pv-1';
const local = { metadata: { name: 'pv-1' }, spec: { local: {} } } as PersistentVolume;

async function aMachine(t: ExecutionContext) {
  const base = await mkdtemp(join(tmpdir(), 'troupe-kubelet-'));
  t.teardown(async () => {
    await unmountBelow(base);
    await rm(base, { recursive: true });
  });
  const root = join(base, 'kubelet');
  /** Creates a cluster with one pod, whose UID is the cluster's name and whose claim holds one file. */
  const aCluster = async (name: string) => {
    const dataDirectory = join(base, name);
    const data = join(dataDirectory, 'claim');
    await mkdir(data, { recursive: true });
    await writeFile(join(data, 'file'), name);
    const published = new PublishedVolumes({ root, dataDirectory, logger: silentLogger });
    const api = { isDown: false };
    const sources = { volume: async () => (api.isDown ? Promise.reject(new Error('no answer')) : local) };
    const add = (uid: string, volume: object, mountPropagation?: string) => {
      const containers = [{ volumeMounts: [{ name: 'v', mountPropagation }] }];
      const pod = { metadata: { uid }, spec: { containers, volumes: [{ name: 'v', ...volume }] } } as unknown as Pod;
      return published.add(pod, new Map([['v', data]]), sources);
    };
    await add(name, { persistentVolumeClaim: { claimName: 'data' } });
    return {
      dataDirectory,
      published,
      api,
      addAgent: (propagation?: string) => add(`agent-${name}`, { hostPath: { path: `${root}/pods` } }, propagation),
      shown: () => readFile(join(root, 'pods', name, CLAIM, 'file'), 'utf8').catch(() => undefined),
      stored: () => readFile(join(data, 'file'), 'utf8'),
    };
  };
  return { base, root, aCluster };
}

asRoot('volumes appear for a backup agent but not for a CSI driver, and their removal deletes no data', async (t) => {
  const { root, aCluster } = await aMachine(t);
  const a = await aCluster('a');
  await claimKubeletDirectory(root, a.dataDirectory);
  await a.addAgent('Bidirectional');
  t.deepEqual(await readdir(join(root, 'pods')), []);
  await a.addAgent();
  t.deepEqual([await readdir(join(root, 'pods')), await a.shown()], [['a', 'agent-a'], 'a']);
  await new PublishedVolumes({ root, dataDirectory: a.dataDirectory, logger: silentLogger }).remove('a');
  t.deepEqual([await readdir(join(root, 'pods')), await a.stored()], [['agent-a'], 'a']);
});

asRoot('a claim whose volume cannot be looked up appears at the next try', async (t) => {
  const { root, aCluster } = await aMachine(t);
  const a = await aCluster('a');
  await claimKubeletDirectory(root, a.dataDirectory);
  a.api.isDown = true;
  await a.addAgent();
  t.deepEqual([await a.published.publish('a'), await a.shown()], [false, undefined]);
  a.api.isDown = false;
  t.deepEqual([await a.published.publish('a'), await a.shown()], [true, 'a']);
});

asRoot('clusters share the directory, and the last one to be deleted removes it', async (t) => {
  const { base, root, aCluster } = await aMachine(t);
  const [a, b] = [await aCluster('a'), await aCluster('b')];
  await claimKubeletDirectory(root, a.dataDirectory);
  await a.addAgent();
  await b.addAgent();
  await a.published.remove('b');
  t.deepEqual([await a.shown(), await b.shown()], ['a', 'b']);
  await releaseKubeletDirectory(root, a.dataDirectory);
  t.deepEqual([await a.shown(), await b.shown()], [undefined, 'b']);
  await releaseKubeletDirectory(root, b.dataDirectory);
  t.deepEqual([existsSync(root), await mountsBelow(base), await a.stored(), await b.stored()], [false, [], 'a', 'b']);
});

asRoot("nothing is mounted into a kubelet's directory, where it would be cleaned up as an orphan", async (t) => {
  const { root, aCluster } = await aMachine(t);
  await mkdir(join(root, 'pods'), { recursive: true });
  await (await aCluster('a')).addAgent();
  t.deepEqual(await readdir(join(root, 'pods')), []);
});
