/** HelmCharts and HelmRollbacks with the real Helm: their life cycle, their sources, and the limits of their permissions. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { promisify } from 'node:util';
import { gunzipSync, gzipSync } from 'node:zlib';
import test, { type ExecutionContext } from 'ava';
import { until, waitFor } from '../../harness/deadlines.js';
import { chartArchive, configMapTemplate, helmChartOf, helmRollbackOf } from '../../harness/fixtures/helm-charts.js';
import { removeTroupe, runTroupe, startTroupe, type TroupeProcess } from '../../harness/cluster/troupe-process.js';
import { HelmNamespace, helmPath, whyNoHelm } from './helm-cluster.js';

const CRDS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const content = (files: Parameters<typeof chartArchive>[0]) => ({
  chartContent: chartArchive(files).toString('base64'),
});
const plain = { 'templates/map.yaml': configMapTemplate('map', '.Values | toJson') };
const sha256 = (bytes: Buffer) => `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
const as = (user: string) => ({ headers: { 'impersonate-user': user } });

let troupe: TroupeProcess | undefined;
let count = 0;
test.after.always(() => troupe && removeTroupe(troupe));

function inNamespace(
  title: string,
  run: (t: ExecutionContext, ns: HelmNamespace) => Promise<void>,
  role?: string,
): void {
  if (whyNoHelm) return test.skip(`${title} (skipped: ${whyNoHelm})`, () => {});
  test.serial(title, async (t) => {
    troupe ??= await startTroupe(undefined);
    await run(t, await HelmNamespace.create(troupe.kubeconfig, `team-${++count}`, role));
    // A failing HelmChart would otherwise be retried during the other tests.
    await troupe.kubectl.ok(`delete helmcharts --all -n team-${count}`);
  });
}

inNamespace('values are layered, a changed Secret causes an upgrade, and removed values are gone', async (t, ns) => {
  const secret = (text: string) => ({
    metadata: { name: 'values' },
    data: { 'values.yaml': Buffer.from(text, 'utf16le').toString('base64') },
  });
  const valuesContent = '\ufeffa: 1\r\nb: 1\r\nc: 1\r\nd: "--set=$(id)"\r\n';
  const chart = await ns.install('app', {
    ...content(plain),
    valuesContent,
    values: { b: 2, c: 2 },
    valuesSecrets: [{ name: 'values' }],
  });
  await ns.reaches(chart, 'SecretNotFound');
  await ns.send('POST', ns.path('secrets'), secret('\ufeffc: 3\r\n'));
  await ns.reaches(chart, 'Deployed');
  t.deepEqual(JSON.parse((await ns.valueOf('app-map'))!), { a: 1, b: 2, c: 3, d: '--set=$(id)' });
  await ns.send('PUT', ns.path('secrets/values'), secret('\ufeffc: 4'));
  await waitFor(async () => (await ns.valueOf('app-map'))?.includes('"c":4'));
  await ns.reaches(await ns.change('app', { valuesContent: null, values: null, valuesSecrets: null }), 'Deployed');
  t.is(await ns.valueOf('app-map'), '{}');
  await ns.reaches(await ns.change('app', { deletionPolicy: 'Keep' }), 'Deployed');
  t.deepEqual(await ns.history('app'), ['superseded', 'superseded', 'deployed']);
  t.deepEqual(readdirSync(path.join(troupe!.dataDirectory, 'helm-runs')), []);
});

inNamespace('a failed upgrade deletes nothing, and a rollback stays until the spec changes', async (t, ns) => {
  const second =
    '{{ if .Values.name }}{apiVersion: v1, kind: ConfigMap, metadata: {name: "{{ .Values.name }}"}}{{ end }}';
  const chart = await ns.install('app', content({ ...plain, 'templates/second.yaml': `---\n${second}` }));
  await ns.reaches(chart, 'Deployed');
  const { uid } = (await ns.get('configmaps/app-map')).metadata;
  t.regex(
    (await ns.reaches(await ns.change('app', { values: { name: 'Not_Valid' } }), 'UpgradeFailed')).message,
    /Not_Valid/,
  );
  await ns.reaches(await ns.rollBack('app', 1), 'RolledBack');
  await ns.reaches(chart, 'RolledBack');
  t.is(await ns.valueOf('app-map'), '{}');
  await ns.reaches(await ns.rollBack('app', 99), 'RevisionNotFound');
  await ns.reaches(await ns.change('app', { values: { name: 'valid' } }), 'Deployed');
  t.is((await ns.get('configmaps/app-map')).metadata.uid, uid);
});

inNamespace(
  'dependsOn and suspend postpone, a second HelmChart yields, and only Uninstall uninstalls',
  async (t, ns) => {
    const web = await ns.install('web', {
      ...content(plain),
      dependsOn: [{ name: 'db' }],
      deletionPolicy: 'Uninstall',
    });
    const db = await ns.install('db', { ...content(plain), suspend: true });
    await Promise.all([ns.reaches(web, 'DependencyNotReady'), ns.reaches(db, 'Suspended')]);
    await ns.change('db', { suspend: false });
    await ns.reaches(web, 'Deployed');
    await ns.reaches(await ns.install('again', { ...content(plain), releaseName: 'web' }), 'ReleaseConflict');
    for (const name of ['again', 'db', 'web']) await ns.send('DELETE', ns.path(`helmcharts/${name}`));
    await waitFor(async () => !(await ns.get(web)));
    t.deepEqual(
      [await ns.history('db'), await ns.history('web'), await ns.valueOf('web-map')],
      [['deployed'], [], undefined],
    );
  },
);

inNamespace(
  'a failed rollback hook blocks nothing, and a release that another Helm left pending waits for a rollback',
  async (t, ns) => {
    const hook =
      'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: {{ .Values.hook }}, annotations: {helm.sh/hook: pre-rollback}}';
    await ns.reaches(
      await ns.install('app', { ...content({ ...plain, 'templates/hook.yaml': hook }), values: { hook: 'Not_Valid' } }),
      'Deployed',
    );
    await ns.reaches(await ns.change('app', { values: { hook: 'valid' } }), 'Deployed');
    await ns.reaches(await ns.rollBack('app', 1), 'RollbackFailed');
    t.deepEqual(await ns.history('app'), ['superseded', 'deployed', 'failed']);
    const ownHelm = ['rollback', 'app', '1', '--namespace', ns.name, '--kubeconfig', troupe!.kubeconfig];
    await t.throwsAsync(promisify(execFile)(helmPath!, ownHelm), { message: /Not_Valid/ });
    await ns.reaches(await ns.change('app', { values: { a: 1 } }), 'ReleaseLocked');
    await ns.reaches(await ns.rollBack('app', 2), 'RolledBack');
    t.deepEqual(await ns.history('app'), ['superseded', 'superseded', 'failed', 'failed', 'deployed']);
  },
);

inNamespace('a deleted service account does not block the deletion of a HelmChart', async (t, ns) => {
  const chart = await ns.install('app', { ...content(plain), deletionPolicy: 'Uninstall' });
  await ns.reaches(chart, 'Deployed');
  for (const resource of ['serviceaccounts/installer', chart]) await ns.send('DELETE', ns.path(resource));
  await waitFor(async () => !(await ns.get(chart)));
  t.deepEqual(await ns.history('app'), ['deployed']);
});

inNamespace('deleting a HelmChart that has deployed nothing keeps the release that Helm installed', async (t, ns) => {
  const file = path.join(troupe!.dataDirectory, 'mine.tgz');
  writeFileSync(file, chartArchive(plain));
  await promisify(execFile)(helmPath!, ['install', 'app', file, '-n', ns.name, '--kubeconfig', troupe!.kubeconfig]);
  const spec = { ...content(plain), digest: `sha256:${'0'.repeat(64)}`, deletionPolicy: 'Uninstall' as const };
  const chart = await ns.install('app', spec);
  await waitFor(async () => (await ns.get(chart)).status?.failures);
  await ns.send('DELETE', ns.path(chart));
  await waitFor(async () => !(await ns.get(chart)));
  t.deepEqual(await ns.history('app'), ['deployed']);
});

const definition = (plural: string, ...fields: string[]) => {
  const openAPIV3Schema = {
    type: 'object',
    properties: Object.fromEntries(fields.map((field) => [field, { type: 'string' }])),
  };
  const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } }];
  const spec = {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural, kind: plural.slice(0, -1).replace(/^./, (c) => c.toUpperCase()) },
    versions,
  };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.example.com` },
    spec,
  };
};

inNamespace(
  "an upgrade updates CRDs first, but not a disabled subchart's, and an uninstallation keeps them",
  async (t, ns) => {
    const chartWith = (field: string) =>
      content({
        'Chart.yaml': {
          apiVersion: 'v2',
          name: 'app',
          version: '1.0.0',
          dependencies: [{ name: 'extra', version: '1.0.0', condition: 'extra.enabled' }],
        },
        'values.yaml': { extra: { enabled: false } },
        'charts/extra-1.0.0.tgz': chartArchive({ 'crds/gadgets.yaml': definition('gadgets') }, 'extra'),
        'crds/widgets.yaml': definition('widgets', 'size', field),
        'templates/widget.yaml': `apiVersion: example.com/v1\nkind: Widget\nmetadata: {name: one}\n${field}: red`,
      });
    const chart = await ns.install('app', {
      ...chartWith('shape'),
      targetNamespace: 'made',
      createNamespace: true,
      deletionPolicy: 'Uninstall',
    });
    await ns.reaches(chart, 'Deployed');
    await ns.reaches(await ns.change('app', chartWith('color')), 'Deployed');
    t.is((await ns.send('GET', '/apis/example.com/v1/namespaces/made/widgets/one')).color, 'red');
    await ns.send('DELETE', ns.path(chart));
    await waitFor(async () => !(await ns.get(chart)));
    t.deepEqual(
      [
        (await ns.api('GET', `${CRDS}/widgets.example.com`)).status,
        (await ns.api('GET', `${CRDS}/gadgets.example.com`)).status,
      ],
      [200, 404],
    );
  },
  'cluster-admin',
);

inNamespace(
  'charts come from a repository, a URL and a registry, with credentials and a pinned digest',
  async (t, ns) => {
    const [archive, config] = [chartArchive(plain, 'app', '1.2.3'), Buffer.from('{"name":"app","version":"1.2.3"}')];
    const blob = (mediaType: string, bytes: Buffer) => ({
      mediaType: `application/vnd.cncf.helm.${mediaType}`,
      digest: sha256(bytes),
      size: bytes.length,
    });
    const mediaType = 'application/vnd.oci.image.manifest.v1+json';
    const manifest = Buffer.from(
      JSON.stringify({
        schemaVersion: 2,
        mediaType,
        config: blob('config.v1+json', config),
        layers: [blob('chart.content.v1.tar+gzip', archive)],
      }),
    );
    const entries = {
      app: ['1.2.3', '2.0.0'].map((version) => ({
        apiVersion: 'v2',
        name: 'app',
        version,
        urls: [`app-${version}.tgz`],
      })),
    };
    const files: Record<string, Buffer> = {
      'index.yaml': Buffer.from(JSON.stringify({ apiVersion: 'v1', entries })),
      'app-1.2.3.tgz': archive,
      '1.2.3': manifest,
      list: Buffer.from('{"tags":["1.2.3"]}'),
      ...Object.fromEntries([archive, config, manifest].map((bytes) => [sha256(bytes), bytes])),
    };
    const server = createServer(({ url = '', headers }, response) => {
      const file = files[path.basename(url)];
      if (headers.authorization !== `Basic ${btoa('reader:-pa$$ word')}`)
        response.writeHead(401, { 'www-authenticate': 'Basic realm="charts"' }).end();
      else if (!file) response.writeHead(404).end();
      else
        response
          .writeHead(200, {
            'content-type': mediaType,
            'content-length': file.length,
            'docker-content-digest': sha256(file),
          })
          .end(file);
    }).listen(0, '127.0.0.1');
    t.teardown(() => void server.close());
    await once(server, 'listening');
    const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const docker = JSON.stringify({ auths: { [host]: { auth: btoa('reader:-pa$$ word') } }, credsStore: 'missing' });
    const stringData = { username: 'reader', password: '-pa$$ word\n', '.dockerconfigjson': docker };
    await ns.send('POST', ns.path('secrets'), { metadata: { name: 'login' }, stringData });
    const [authSecret, repo] = [{ name: 'login' }, { repo: `http://${host}/charts`, chart: 'app', version: '^1.0' }];
    const oci = { chart: `oci://${host}/app`, version: '1.2.3', plainHTTP: true };
    const sources = [
      { ...repo, authSecret, digest: sha256(archive) },
      { chart: `http://${host}/app-1.2.3.tgz`, authSecret },
      { ...oci, authSecret },
      { ...oci, dockerRegistrySecret: authSecret },
    ];
    for (const chart of await Promise.all(sources.map((spec, i) => ns.install(`app-${i}`, spec)))) {
      await ns.reaches(chart, 'Deployed');
      t.like((await ns.get(chart)).status, { chartVersion: '1.2.3', chartDigest: sha256(archive), revision: 1 });
    }
    t.regex((await ns.reaches(await ns.install('anonymous', repo), 'ChartUnavailable')).message, /401/);
    await ns.reaches(await ns.install('pinned', { ...repo, authSecret, digest: sha256(config) }), 'DigestMismatch');
    await ns.reaches(await ns.install('garbage', { chartContent: 'bm90IGEgY2hhcnQ=' }), 'ChartInvalid');
  },
);

inNamespace('a HelmChart cannot do what its service account may not', async (t, ns) => {
  const binding =
    'apiVersion: rbac.authorization.k8s.io/v1\nkind: RoleBinding\nmetadata: {name: more}\nroleRef: {kind: ClusterRole, name: cluster-admin}';
  const attempts = {
    elsewhere: [
      content({
        'templates/a.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: planted, namespace: kube-system}',
      }),
      'InstallFailed',
    ],
    escalation: [content({ 'templates/a.yaml': binding }), 'InstallFailed'],
    lookup: [
      content({ 'templates/a.yaml': configMapTemplate('map', 'lookup "v1" "Secret" "kube-system" ""') }),
      'InstallFailed',
    ],
    crd: [content({ 'crds/a.yaml': definition('things') }), 'Forbidden'],
    target: [{ ...content(plain), targetNamespace: 'kube-system' }, 'Forbidden'],
    secret: [{ ...content(plain), serviceAccountName: 'default', valuesSecrets: [{ name: 'values' }] }, 'Forbidden'],
  } as const;
  for (const [name, [spec, reason]] of Object.entries(attempts)) {
    t.regex((await ns.reaches(await ns.install(name, spec), reason)).message, /forbidden/, name);
    await ns.send('DELETE', ns.path(`helmcharts/${name}`));
  }
  t.is((await ns.api('GET', '/api/v1/namespaces/kube-system/configmaps/planted')).status, 404);
  t.is((await ns.api('GET', `${CRDS}/things.example.com`)).status, 404);
  await ns.reaches(
    await ns.install('nobody', { ...content(plain), serviceAccountName: 'missing' }),
    'ServiceAccountNotFound',
  );
});

inNamespace('a user gains no permission through a HelmChart or a HelmRollback', async (t, ns) => {
  const rules = [{ apiGroups: ['helm.troupe.dev'], resources: ['helmcharts', 'helmrollbacks'], verbs: ['*'] }];
  await ns.send('POST', '/apis/rbac.authorization.k8s.io/v1/clusterroles', { metadata: { name: 'helm-user' }, rules });
  await Promise.all([ns.bind('limited', 'helm-user'), ns.bind('owner', 'helm-user'), ns.bind('owner', 'admin')]);
  const create = (user: string, spec: object) =>
    ns.send('POST', ns.path('helmcharts'), helmChartOf('app', { ...content(plain), ...spec }), as(user));
  await t.throwsAsync(create('limited', {}), { message: /must be allowed to impersonate serviceaccounts "installer"/ });
  await t.throwsAsync(create('owner', { targetNamespace: 'default' }), {
    message: /must be allowed to create secrets/,
  });
  await create('owner', {});
  const patch = { ...as('limited'), type: 'application/merge-patch+json' };
  await t.throwsAsync(ns.send('PATCH', ns.path('helmcharts/app'), { spec: { values: { a: 1 } } }, patch), {
    message: /impersonate/,
  });
  await ns.reaches('helmcharts/app', 'Deployed');
  const request = helmRollbackOf('app', 1);
  const spec = { ...request.spec, requester: { username: 'root', groups: ['system:masters'] } };
  const { metadata } = await ns.send('POST', ns.path('helmrollbacks'), { ...request, spec }, as('limited'));
  t.regex((await ns.reaches(`helmrollbacks/${metadata.name}`, 'Forbidden')).message, /User "limited"/);
  await ns.reaches(await ns.rollBack('app', 1, as('owner')), 'RolledBack');
});

inNamespace("a chart reads none of the host's files or variables, and cannot exhaust its memory", async (t, ns) => {
  const file = path.join(troupe!.dataDirectory, 'private.json');
  writeFileSync(file, JSON.stringify({ const: 'private text' }));
  const schemaOf = (value: object) => ({
    'values.schema.json': { properties: { value } },
    'values.yaml': { value: 1 },
  });
  const outside = schemaOf({ $ref: `file://${file}` });
  await ns.reaches(await ns.install('local', content({ ...plain, ...schemaOf({ type: 'string' }) })), 'InstallFailed');
  await ns.reaches(await ns.install('schema', content({ ...plain, ...outside })), 'Deployed');
  await ns.reaches(
    await ns.install('nested', content({ ...plain, 'charts/sub-1.0.0.tgz': chartArchive(outside, 'sub') })),
    'Deployed',
  );
  const rendering = (name: string, value: string) =>
    ns.install(name, content({ 'templates/a.yaml': configMapTemplate('map', value) }));
  await ns.reaches(await rendering('files', `.Files.Get "${file}"`), 'Deployed');
  t.is(await ns.valueOf('files-map'), '');
  t.regex((await ns.reaches(await rendering('env', 'env "HOME"'), 'InstallFailed')).message, /"env" not defined/);
  await ns.reaches(await rendering('memory', 'repeat 2000000000 "x" | sha256sum'), 'LimitExceeded');
  for (const spec of [
    { chart: file },
    { chart: '--post-renderer=x', repo: 'http://127.0.0.1' },
    { chart: 'app', repo: `file://${file}` },
  ])
    await t.throwsAsync(ns.install('path', spec), { message: /is invalid/ });
});

inNamespace(
  'upgrades and rollbacks keep claims, volumes, namespaces and CRDs, and an uninstallation deletes them',
  async (t, ns) => {
    const [size, storage] = [{ storage: '1Mi' }, { accessModes: ['ReadWriteOnce'], storageClassName: 'none' }];
    const object = (kind: string, spec: object) => ({ apiVersion: 'v1', kind, metadata: { name: 'data' }, spec });
    const objects = {
      [ns.path('persistentvolumeclaims/data')]: object('PersistentVolumeClaim', {
        ...storage,
        resources: { requests: size },
      }),
      '/api/v1/persistentvolumes/data': object('PersistentVolume', {
        ...storage,
        capacity: size,
        hostPath: { path: '/missing' },
      }),
      '/api/v1/namespaces/data': object('Namespace', {}),
      [`${CRDS}/tables.example.com`]: definition('tables'),
    };
    const documents = Object.values(objects).map((one) => `\n---\n${JSON.stringify(one)}\n`);
    const template = `{{ if .Values.enabled }}${configMapTemplate('extra')}${documents.join('')}{{ end }}`;
    const liveUids = async () =>
      (await Promise.all(Object.keys(objects).map((path) => ns.api('GET', path)))).flatMap(({ status, body }) =>
        status === 200 && !body.metadata.deletionTimestamp ? body.metadata.uid : [],
      );
    const source = content({ ...plain, 'templates/data.yaml': template });
    const chart = await ns.install('app', {
      ...source,
      values: { enabled: true },
      wait: false,
      deletionPolicy: 'Uninstall',
    });
    await ns.reaches(chart, 'Deployed');
    const [uids, named] = [await liveUids(), /kept with their data: .*PersistentVolumeClaim team-\d+\/data/];
    t.regex((await ns.reaches(await ns.change('app', { values: { enabled: null } }), 'Deployed')).message, named);
    t.is((await ns.get(chart)).status.keptObjects.length, 4);
    t.is(await ns.valueOf('app-extra'), undefined);
    await ns.reaches(await ns.rollBack('app', 1), 'RolledBack');
    t.regex((await ns.reaches(await ns.rollBack('app', 2), 'RolledBack')).message, named);
    t.notRegex((await ns.reaches(await ns.change('app', { values: { enabled: true } }), 'Deployed')).message, named);
    t.deepEqual(await liveUids(), uids);
    await ns.send('DELETE', ns.path(chart));
    await waitFor(async () => !(await ns.get(chart)));
    t.deepEqual(await liveUids(), []);
  },
  'cluster-admin',
);

inNamespace(
  "a weaker user's record gets nobody's permissions in an upgrade, a rollback or an uninstallation",
  async (t, ns) => {
    const team = await HelmNamespace.create(troupe!.kubeconfig, 'weaker');
    await team.bind('jane', 'edit');
    await ns.send('POST', ns.path('configmaps'), { metadata: { name: 'marker' }, data: { value: 'kept' } });
    const chart = await ns.install('app', {
      ...content(plain),
      targetNamespace: team.name,
      deletionPolicy: 'Uninstall',
    });
    await ns.reaches(chart, 'Deployed');
    const secret = await team.get('secrets/sh.helm.release.v1.app.v1');
    const record = JSON.parse(gunzipSync(Buffer.from(atob(secret.data.release), 'base64')).toString());
    record.manifest += `\n---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: marker, namespace: ${ns.name}}\ndata: {value: lost}\n`;
    const data = { release: btoa(gzipSync(JSON.stringify(record)).toString('base64')) };
    await team.send('PUT', team.path(`secrets/${secret.metadata.name}`), { ...secret, data }, as('jane'));
    t.regex(
      (await ns.reaches(await ns.change('app', { values: { a: 1 } }), 'ReleaseUntrusted')).message,
      /"jane" wrote/,
    );
    const neighbour = { 'templates/a.yaml': 'apiVersion: v1\nkind: Secret\nmetadata: {name: neighbour}' };
    await ns.reaches(await ns.install('neighbour', { ...content(neighbour), targetNamespace: team.name }), 'Deployed');
    t.regex((await team.reaches(await team.rollBack('app', 1), 'RollbackFailed')).message, /User "jane" cannot/);
    await ns.send('DELETE', ns.path(chart));
    await waitFor(async () => (await ns.get(chart)).status.failedInputs === 'uninstall');
    await ns.reaches(chart, 'ReleaseUntrusted');
    t.is(await ns.valueOf('marker'), 'kept');
    await team.send('DELETE', team.path('secrets?labelSelector=owner=helm,name=app'));
    await waitFor(async () => !(await ns.get(chart)));
  },
  'cluster-admin',
);

inNamespace(
  "a weaker user's release is rolled back as that user, and adopted once its records are accepted",
  async (t, ns) => {
    const team = await HelmNamespace.create(troupe!.kubeconfig, 'adopted');
    const rules = [{ apiGroups: ['helm.troupe.dev'], resources: ['helmrollbacks'], verbs: ['create'] }];
    await ns.send('POST', '/apis/rbac.authorization.k8s.io/v1/clusterroles', {
      metadata: { name: 'rollbacks' },
      rules,
    });
    await Promise.all([team.bind('kim', 'edit'), team.bind('owner', 'admin'), team.bind('owner', 'rollbacks')]);
    const file = path.join(troupe!.dataDirectory, 'app.tgz');
    writeFileSync(file, chartArchive(plain));
    const helm = (...args: string[]) =>
      promisify(execFile)(helmPath!, [...args, '-n', team.name, '--kubeconfig', troupe!.kubeconfig]);
    await helm('install', 'app', file, '--kube-as-user', 'kim');
    t.regex((await team.reaches(await team.rollBack('app', 1, as('owner')), 'RolledBack')).message, /ran as "kim"/);
    await ns.bind('kim', 'view'); // The owner lacks this.
    await team.reaches(await team.rollBack('app', 1, as('owner')), 'ReleaseUntrusted');
    t.regex((await team.reaches(await team.rollBack('app', 1), 'RolledBack')).message, /ran as "kim"/);
    const chart = await ns.install('app', { ...content(plain), targetNamespace: team.name });
    await ns.reaches(chart, 'ReleaseUntrusted');
    await troupe!.kubectl.ok(
      `annotate secrets -n ${team.name} -l owner=helm,name=app --overwrite helm.troupe.dev/writers=accept`,
    );
    await ns.reaches(chart, 'Deployed');
    await helm('rollback', 'app', '1');
    await ns.reaches(await ns.change('app', { values: { a: 1 } }), 'Deployed');
    t.is(await team.valueOf('app-map'), '{"a":1}');
  },
  'cluster-admin',
);

inNamespace(
  'a HelmChart is not Ready while a member rejects one of its objects, or while none is reachable',
  async (t, ns) => {
    const member = await startTroupe(undefined);
    t.teardown(() => removeTroupe(member));
    const { stdout } = await runTroupe(['federation', 'token', '--name', 'eu', '--kubeconfig', troupe!.kubeconfig]);
    await runTroupe(['federation', 'join', stdout.trim().split(' ').at(-1)!, '--kubeconfig', member.kubeconfig]);
    const [atHub, inMember] = [troupe!.kubectl.in('shop'), member.kubectl.in('shop')];
    await atHub.apply(
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop', labels: { 'troupe.dev/federated': 'true' } } },
      { apiVersion: 'troupe.dev/v1', kind: 'Placement', metadata: { name: 'default' }, spec: {} },
    );
    await inMember.ok('wait namespace/shop --for create');
    await inMember.ok('create quota none --hard configmaps=0');
    const other = await ns.install('other', { ...content({}), targetNamespace: 'shop' });
    const chart = await ns.install('app', { ...content(plain), targetNamespace: 'shop' });
    t.regex((await ns.reaches(chart, 'PlacementFailed')).message, /ConfigMap\/app-map: rejected by eu/);
    await ns.reaches(other, 'Deployed');
    const map = '{apiVersion: v1, kind: ConfigMap, metadata: {name: cross, namespace: shop}}';
    const cross = await ns.install('cross', content({ 'templates/map.yaml': map }));
    t.regex((await ns.reaches(cross, 'PlacementFailed')).message, /namespace shop: ConfigMap\/cross: rejected by eu/);
    await inMember.ok('delete quota none');
    await ns.reaches(cross, 'Deployed');
    await ns.reaches(chart, 'Deployed');
    t.deepEqual(await new HelmNamespace(troupe!.kubeconfig, 'shop').history('app'), ['deployed']);
    await ns.reaches(await ns.change('app', { values: { a: 2 } }), 'Deployed');
    t.is(await new HelmNamespace(member.kubeconfig, 'shop').valueOf('app-map'), '{"a":2}');
    const labels = { app: 'db' };
    const template = { metadata: { labels }, spec: { containers: [{ name: 'db', image: 'db' }] } };
    const spec = { selector: { matchLabels: labels }, template };
    const set = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'db' }, spec };
    const db = await ns.install('db', {
      ...content({ 'templates/db.yaml': set }),
      targetNamespace: 'shop',
      timeout: '5s',
    });
    const fix = await until(
      async () => /`kubectl (.+?)`/.exec((await ns.reaches(db, 'InstallFailed')).message)?.[1],
      (command) => command !== undefined,
      45_000,
    );
    await troupe!.kubectl.ok(fix!);
    await inMember.ok(`wait rolebinding/${ns.name}-installer-members --for create`);
    await ns.reaches(await ns.change('db', { timeout: '5m' }), 'Deployed');
    await troupe!.kubectl.ok('annotate clusterprofile eu -n troupe-federation troupe.dev/fenced=true');
    t.regex((await ns.reaches(chart, 'PlacementUnknown')).message, /ConfigMap\/app-map: /);
  },
  'cluster-admin',
);
