/** Tests which new pods must wait for orphaned containers that are slow to exit. */
import test from 'ava';
import { sandboxSpec } from '../../../../node-agent/pod/container-spec.js';
import { serializeFootprint, parseFootprint } from '../../../../node-agent/pod/pod-footprint.js';
import type { Pod } from '../../../../schemas/meta/object.js';
import { startLinkStage } from '../../actors/node-links/link-stage.js';
import { overlaps, writableStorageOf } from '../../../../schemas/kinds/pod/writable-storage.js';

const GHOST_ENDS_MS = 20_000;
const image = 'app:1';

const mounting = (volume: object, readOnly = false) => ({
  containers: [{ name: 'c', image, volumeMounts: [{ name: 'v', mountPath: '/v', readOnly }] }],
  volumes: [{ name: 'v', ...volume }],
});

const ghostSpec = {
  ...mounting({ hostPath: { path: '/srv/db' } }),
  containers: [
    {
      name: 'c',
      image,
      ports: [{ containerPort: 80, hostPort: 8080, protocol: 'TCP' }],
      resources: { requests: { cpu: '20' } },
      volumeMounts: [{ name: 'v', mountPath: '/v' }],
    },
  ],
};

const port = (hostPort: number) => ({ containers: [{ name: 'c', image, ports: [{ containerPort: 80, hostPort }] }] });
const cpu = (amount: string) => ({ containers: [{ name: 'c', image, resources: { requests: { cpu: amount } } }] });

const cases: readonly [what: string, waits: boolean, name: string, spec: object][] = [
  ['has no conflict', false, 'next', {}],
  ['has the same name', true, 'ghost', {}],
  ['needs the same host port', true, 'next', port(8080)],
  ['needs another host port', false, 'next', port(8081)],
  ['writes to an overlapping hostPath', true, 'next', mounting({ hostPath: { path: '/srv/db/wal' } })],
  ['mounts the same hostPath read-only', false, 'next', mounting({ hostPath: { path: '/srv/db' } }, true)],
  ['needs more CPU than is left', true, 'next', cpu('20')],
  ['fits in the remaining CPU', false, 'next', cpu('1')],
];

for (const [what, waits, name, spec] of cases) {
  test(`a new pod that ${what} ${waits ? 'waits for orphaned containers to exit' : 'starts alongside orphaned containers'}`, async (t) => {
    const stage = await startLinkStage();
    const { runtime } = stage.fleet.machines.get('node-a')!;
    const ghost = {
      metadata: { uid: 'ghost', namespace: 'default', name: 'ghost' },
      spec: ghostSpec,
    } as unknown as Pod;
    const sandbox = await runtime.createSandbox(sandboxSpec(ghost, 'ghost', 0, undefined));
    const labels = { 'simulated.troupe.dev/stop-delay': `${GHOST_ENDS_MS / 1_000}s` };
    const container = { pod: sandbox.pod, name: 'c', kind: 'main', attempt: 0, image, labels };
    const id = await runtime.createContainer(sandbox.id, container as never);
    await runtime.startContainer(id);
    const restarted = stage.fleet.restartAgent('node-a');
    await stage.createPod(name, 'node-a', spec);
    await stage.until(() => stage.pod(name)?.status?.phase === 'Running');
    await restarted;
    t.is((await runtime.container(id)) === undefined, waits);
  });
}

test('a pod footprint survives serialization, and invalid text parses to undefined', (t) => {
  const claim = { persistentVolumeClaim: { claimName: 'data' } };
  const pod = { metadata: { namespace: 'shop', name: 'db', uid: 'u' }, spec: mounting(claim) } as unknown as Pod;
  t.deepEqual(parseFootprint(serializeFootprint(pod)), { amounts: {}, ports: [], folders: ['shop/data'] });
  for (const text of [undefined, '', '{', '{}', 'null', '{"amounts":{},"ports":1,"folders":[]}'])
    t.is(parseFootprint(text), undefined, text);
});

test('directories overlap if one equals or contains the other, and sockets do not count', (t) => {
  const folders = (hostPath: object) =>
    writableStorageOf({ metadata: {}, spec: mounting({ hostPath }) } as unknown as Pod);
  t.deepEqual(folders({ path: '/run/docker.sock', type: 'Socket' }), []);
  t.deepEqual(folders({ path: '/srv//db/', type: 'DirectoryOrCreate' }), ['/srv/db']);
  t.true(overlaps(['/srv/db'], ['/srv']));
  t.true(overlaps(['/'], ['/srv']));
  t.false(overlaps(['/srv/db'], ['/srv/db2']));
  t.false(overlaps([], ['/srv']));
});
