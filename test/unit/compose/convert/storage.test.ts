import test from 'ava';
import type { FileFact } from '../../../../compose/convert/conversion.js';
import { neededFiles } from '../../../../compose/convert/needed-facts.js';
import {
  containerOf,
  convert,
  fileFact,
  LOCAL,
  load,
  nodeTermOf,
  optionsOfWeb,
  podOf,
  REMOTE,
  serviceOf,
  sharedOf,
  templateOf,
  web,
} from './converted.js';

type Converted = Awaited<ReturnType<typeof convert>>;

const claimsOf = (conversion: Converted, name?: string) =>
  podOf(conversion, name).volumes!.flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);
const nodeOf = (conversion: Converted, name?: string) => nodeTermOf(conversion, name)?.matchFields?.[0]?.values?.[0];

test('the names of claims never change, and do not depend on other volumes', async (t) => {
  const conversion = await convert(web('volumes: [db_data:/a, db-data:/b, /c]', 'volumes: {db_data: , db-data: }'));
  t.deepEqual(claimsOf(conversion), ['shop-db-data-8303e7bd', 'shop-db-data-8d4cda45', 'anonymous.web.facd442e']);
});

test('volumes are filled from the image unless they say nocopy, and one claim is one volume of the pod', async (t) => {
  const conversion = await convert(
    web('volumes: [one:/a, "one:/again:ro", "two:/b:nocopy"]', 'volumes: {one: {name: a}, two: {name: b}}'),
  );
  t.deepEqual(optionsOfWeb(conversion).fillVolumes, ['a']);
  t.deepEqual(claimsOf(conversion), ['a', 'b']);
  t.deepEqual(containerOf(conversion).volumeMounts![1], { name: 'a', mountPath: '/again', readOnly: true });
});

test('each replica has its own anonymous volume', async (t) => {
  t.deepEqual(podOf(await convert(web('scale: 2, volumes: [/cache]'))).volumes![0]!.emptyDir, {});
});

const chain = (more: string) => `services:
  a: {image: a, volumes: [one:/one]}
  b: {image: a, volumes: [one:/one, two:/two]}
  c: {image: a, volumes: [two:/two${more}]}
  apart: {image: a, volumes: [three:/three]}
volumes: {one: {name: one}, two: {name: two}, three: {name: three}}`;

test('services that volumes connect all list one claim, without mounting it', async (t) => {
  const conversion = await convert(chain(''), REMOTE);
  t.deepEqual(
    ['a', 'b', 'c', 'apart'].map((name) => claimsOf(conversion, name)),
    [['one'], ['one', 'two'], ['two', 'one'], ['three']],
  );
  t.is(containerOf(conversion, 'c').volumeMounts!.length, 1);
});

test('a bind mount pins its service and those that volumes connect to it', async (t) => {
  const conversion = await convert(chain(', ./src:/src'));
  t.deepEqual(
    ['a', 'b', 'c', 'apart'].map((name) => nodeOf(conversion, name)),
    ['here', 'here', 'here', undefined],
  );
});

test('the template does not change once the source of a bind mount has been created', async (t) => {
  const text = web('volumes: [./data:/data]');
  const files = new Map<string, FileFact>([['/tests/shop/data', { kind: 'directory' }]]);
  t.deepEqual(await convert(text), await convert(text, { ...LOCAL, files }));
});

test("a remote cluster gets the project's read-only files, and never the client's system files", async (t) => {
  const text = web(
    'volumes: ["./conf:/conf:ro", "/etc/localtime:/etc/localtime:ro", "/etc/passwd:/p:ro"], deploy: {mode: global}',
  );
  const read = neededFiles(await load(text), REMOTE.cluster).filter((file) => file.read);
  t.deepEqual(read, [{ path: '/tests/shop/conf', read: true }]);
  const contents = [{ path: 'bin/run me', bytes: Buffer.from('x'), executable: true }];
  const conversion = await convert(text, {
    ...REMOTE,
    files: new Map([['/tests/shop/conf', { kind: 'directory', contents }]]),
  });
  t.deepEqual([conversion.refusals, nodeOf(conversion)], [[], undefined]);
  t.like(podOf(conversion).volumes, [
    {
      secret: {
        secretName: serviceOf(conversion).objects[0]!.metadata.name,
        items: [{ path: 'content/bin/run me', mode: 0o555 }],
      },
    },
    { hostPath: { path: '/etc/localtime' } },
    { hostPath: { path: '/etc/passwd' } },
  ]);
});

test('secrets and configs are single read-only files, and binary content is kept', async (t) => {
  const binary: FileFact = { kind: 'file', contents: [{ path: '', bytes: Uint8Array.of(255, 0), executable: false }] };
  const text = web(
    'secrets: [db_key], configs: [{source: c, target: /etc/c}]',
    'secrets: {db_key: {file: /s}}\nconfigs: {c: {file: /c}}',
  );
  const conversion = await convert(text, {
    files: new Map([
      ['/s', fileFact('key')],
      ['/c', binary],
    ]),
  });
  t.like(containerOf(conversion).volumeMounts, [
    { mountPath: '/etc/c', subPath: 'content', readOnly: true },
    { mountPath: '/run/secrets/db_key', subPath: 'content', readOnly: true },
  ]);
  t.deepEqual(sharedOf(conversion, 'Secret')[0]!.data, { content: btoa('key') });
  t.deepEqual(sharedOf(conversion, 'ConfigMap')[0]!.binaryData, { content: '/wA=' });
});

test('external volumes and secrets are used and not created', async (t) => {
  const existing = { claims: new Set(['old-data']), secrets: new Map([['db-key', ['only']]]), configMaps: new Map() };
  const text = web(
    'volumes: [old_data:/a], secrets: [db_key]',
    'volumes: {old_data: {external: true}}\nsecrets: {db_key: {external: true}}',
  );
  const conversion = await convert(text, { cluster: { nodeCount: 1, existing } });
  t.deepEqual(
    [conversion.refusals, sharedOf(conversion, 'Secret'), sharedOf(conversion, 'PersistentVolumeClaim')],
    [[], [], []],
  );
  t.like(podOf(conversion).volumes, [
    { persistentVolumeClaim: { claimName: 'old-data' } },
    { secret: { secretName: 'db-key', items: [{ key: 'only' }] } },
  ]);
});

test('volumes_from shares named and anonymous volumes', async (t) => {
  const conversion = await convert(
    web('volumes_from: ["app:ro"]', '  app: {image: a, volumes: [/code, data:/data]}\nvolumes: {data: }'),
  );
  t.deepEqual(claimsOf(conversion), claimsOf(conversion, 'app'));
  t.deepEqual(
    containerOf(conversion).volumeMounts!.map(({ readOnly }) => readOnly),
    [true, true],
  );
});

test('NFS volumes, tmpfs and shm_size need no claim', async (t) => {
  const nfs = 'volumes: {share: {driver_opts: {type: nfs, o: "addr=192.0.2.9,rw", device: ":/export"}}}';
  t.like(podOf(await convert(web('volumes: [share:/n], shm_size: 1g, tmpfs: ["/tmp:size=16M"]', nfs))).volumes, [
    { emptyDir: { medium: 'Memory', sizeLimit: '1Gi' } },
    { nfs: { server: '192.0.2.9', path: '/export' } },
    { emptyDir: { medium: 'Memory', sizeLimit: '16Mi' } },
  ]);
});

test('the labels for backups become annotations of the claim and of the pod', async (t) => {
  const conversion = await convert(
    web(
      'volumes: [db:/db], labels: {backup.troupe.dev/command: pg_dumpall}',
      'volumes: {db: {labels: {backup.troupe.dev/method: Command}}}',
    ),
  );
  t.like(sharedOf(conversion, 'PersistentVolumeClaim')[0]!.metadata.annotations, {
    'backup.troupe.dev/method': 'Command',
  });
  t.like(templateOf(conversion).metadata!.annotations, { 'backup.troupe.dev/command': 'pg_dumpall' });
});
