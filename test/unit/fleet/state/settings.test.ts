import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { IncomingMessage } from 'node:http';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { readWebhookConnection } from '../../../../server/webhooks/webhook-connection.js';
import { settingCatalog } from '../../../../fleet/settings/setting-flags.js';
import { checkSettings } from '../../../../fleet/settings/check-settings.js';
import { FleetDirectory } from '../../../../fleet/state/fleet-directory.js';
import { fleetPorts } from '../../../../schemas/fleet/fleet-ports.js';
import { settingHashes, findSettingsMismatch, workerSettings } from '../../../../fleet/settings/join-settings.js';
import { nodePatch } from '../../../../fleet/settings/machine-settings.js';
import { processSettings, withoutFiles } from '../../../../fleet/settings/process-settings.js';
import { pluginChangeProblems } from '../../../../fleet/settings/plugin-change.js';
import type { Node } from '../../../../schemas/meta/object.js';
import { changeProblems } from '../../../../fleet/settings/setting-changes.js';
import { embedFiles } from '../../../../fleet/settings/setting-files.js';
import { settingsCredential } from '../../../../fleet/settings/settings-client.js';
import { handleSettingsRequest } from '../../../../fleet/settings/settings-endpoint.js';
import type { Fleet } from '../../../../schemas/fleet/machines.js';
import type { SettingFlags, SettingValues } from '../../../../schemas/fleet/settings.js';
import { encryptionConfig } from '../../../harness/fixtures/setting-samples.js';
import { root } from '../../../harness/source-rules.js';

const auditPolicy = path.join(root, 'deploy', 'examples', 'audit-policy.yaml');
const fleet: Fleet = {
  format: 1,
  cluster: 'troupe',
  clusterId: 'id',
  machine: 'm1',
  controlMachines: [{ name: 'm1', address: '10.0.0.1' }],
  ports: fleetPorts,
  data: '/data',
};

function directoryWith(t: ExecutionContext, files: Readonly<Record<string, string>> = {}): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-settings-test-'));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(directory, name), text);
  return directory;
}

const encrypted = (...providers: string[]): SettingValues => ({
  flags: { '--encryption-config': ['setting-encryption-config.0'] },
  files: { 'setting-encryption-config.0': encryptionConfig(...providers) },
});

test('each process gets the flags that its command defines, and only their files', (t) => {
  const { flags, files } = encrypted('one');
  const settings = { flags: { ...flags, '--rebalance': [], '--dns': ['external'] }, files };
  const encryption = '--encryption-config=/own/setting-encryption-config.0';
  t.deepEqual(processSettings(settings, 'host', '/own'), { args: [encryption, '--rebalance'], files });
  t.deepEqual(processSettings(settings, 'gateway', '/own'), { args: [encryption], files });
  t.deepEqual(processSettings(settings, 'node', '/own'), { args: ['--dns=external'], files: {} });
  const forWorker = workerSettings({ ...settings, revision: 1 }, fleet);
  t.deepEqual([forWorker.flags, forWorker.files], [{ '--dns': ['external'] }, {}]);
});

test('stored settings embed the files that they reference, directly or through other files', async (t) => {
  const cluster = {
    server: 'https://127.0.0.1:9/review',
    'certificate-authority': 'ca.crt',
    'tls-server-name': 'hook',
  };
  const plugins = [{ name: 'ImagePolicyWebhook', path: 'images.yaml' }];
  const source = directoryWith(t, {
    'ca.crt': 'a CA',
    hook: JSON.stringify({
      clusters: [{ cluster }],
      users: [{ user: { token: 'secret', as: 'a', 'as-groups': ['b'] } }],
    }),
    'images.yaml': 'imagePolicy: { kubeConfigFile: hook }',
    'admission.yaml': JSON.stringify({
      apiVersion: 'apiserver.config.k8s.io/v1',
      kind: 'AdmissionConfiguration',
      plugins,
    }),
  });
  const expected = readWebhookConnection(path.join(source, 'hook'));
  const settings = embedFiles({
    '--enable-admission-plugins': ['ImagePolicyWebhook'],
    '--admission-control-config-file': [path.join(source, 'admission.yaml')],
    '--authentication-token-webhook-config-file': [path.join(source, 'hook')],
  });
  rmSync(source, { recursive: true });
  await t.notThrowsAsync(checkSettings(settings));

  const own = directoryWith(t);
  const { args, files } = processSettings(settings, 'gateway', own);
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(own, name), text);
  const [, admission = '', hook = ''] = args.map((arg) => arg.split('=')[1]);
  const read = (file: string) => JSON.parse(readFileSync(file, 'utf8'));
  t.deepEqual(readWebhookConnection(read(read(admission).plugins[0].path).imagePolicy.kubeConfigFile), expected);
  t.deepEqual(readWebhookConnection(hook), expected);
});

test('settings that would keep a process from starting are rejected, naming the file as typed', async (t) => {
  const other = path.join(root, 'package.json');
  const cases: readonly (readonly [SettingFlags, RegExp])[] = [
    [{ '--audit-log-path': ['audit.log'] }, /requires an audit policy/],
    [{ '--audit-policy': [other] }, /^--audit-policy \S+package\.json/],
    [{ '--audit-policy': [auditPolicy], '--audit-log-path': ['/var/log/audit.log'] }, /their own directories/],
    [{ '--audit-policy': [auditPolicy], '--audit-webhook-batch-max-wait': ['soon'] }, /must be a positive duration/],
    [{ '--encryption-config': [other] }, /package\.json/],
    [{ '--encryption-config': ['/dev/zero'] }, /not a regular file/],
    [{ '--authentication-config': [other] }, /^--authentication-config/],
    [{ '--authorization-config': [other], '--authorization-mode': ['RBAC'] }, /cannot be used with/],
    [{ '--load-balancer-pool': ['many'] }, /--load-balancer-pool/],
    [{ '--service-cidr': ['10.42.0.0/16'], '--cluster-cidr': ['10.42.0.0/16'] }, /overlaps/],
    [{ '--apiserver-cert-extra-sans': ['https://api'] }, /neither a DNS name nor an IP address/],
    [{ '--disable-crd-bundles': ['none-such', 'backup'] }, /The bundles are /],
    [{ '--kubelet-port': ['6443'] }, /^--kubelet-port 6443: the control plane uses/],
    [{ '--kubelet-port': ['12380'] }, /^--kubelet-port 12380: the control plane uses/],
    [{ '--system-reserved': ['gpu=1'] }, /--system-reserved/],
    [{ '--node-labels': ['node-role.kubernetes.io/control-plane='] }, /Troupe sets/],
    [{ '--node-labels': ['node-restriction.kubernetes.io/pci=yes'] }, /may not set .* on itself/],
  ];
  for (const [flags, message] of cases)
    await t.throwsAsync(async () => checkSettings(embedFiles(flags), flags), { message });
  await t.notThrowsAsync(checkSettings(embedFiles({ '--node-labels': ['node-role.kubernetes.io/worker='] })));
});

test('audit settings are read from and written to the files that earlier releases use', (t) => {
  const directory = directoryWith(t, {
    'audit.flags': '--audit-policy=audit-policy.yaml\n',
    'audit-policy.yaml': 'old',
  });
  const folder = new FleetDirectory(path.join(directory, 'fleet.json'));
  folder.write({ ...fleet, authorizationMode: 'RBAC' });
  const flags = { '--authorization-mode': ['RBAC'], '--audit-policy': ['audit-policy.yaml'] };
  t.deepEqual(folder.readSettings(), { revision: 0, flags, files: { 'audit-policy.yaml': 'old' } });

  const next = { ...embedFiles({ '--audit-policy': [auditPolicy], '--audit-log-maxage': ['0'] }), revision: 1 };
  folder.writeSettings(next);
  t.deepEqual(folder.readSettings(), next);
  t.is(folder.readAudit()['audit.flags'], '--audit-policy=audit-policy.yaml\n--audit-log-maxage=0\n');
  folder.writeSettings({ revision: 2, flags: {}, files: {} });
  t.deepEqual(folder.readAudit(), {});
});

const edgeFlags = [...settingCatalog().keys()].filter((flag) => flag.startsWith('--edge'));

test('a CIDR cannot be changed, and a flag that its process persists cannot be unset', (t) => {
  const problems = (before: SettingFlags, after: SettingFlags) =>
    changeProblems(withoutFiles(before), withoutFiles(after), 1).join();
  t.regex(problems({}, { '--cluster-cidr': ['10.1.0.0/16'] }), /cannot be changed/);
  for (const flag of ['--network', '--service-driver', ...edgeFlags])
    t.regex(problems({ [flag]: ['x'] }, {}), /cannot be unset/);
  t.is(problems({ '--rebalance': [], '--edge': ['on'] }, { '--edge': ['off'] }), '');
});

test('the network plug-in changes only on drained nodes without Docker, and only to flags that fit together', (t) => {
  const node = (name: string, runtime: string, unschedulable: boolean) =>
    ({
      metadata: { name },
      spec: { unschedulable },
      status: { nodeInfo: { containerRuntimeVersion: `${runtime}://1` } },
    }) as Node;
  const nodes = [
    node('a', 'docker', true),
    node('b', 'containerd', false),
    node('c', 'containerd', true),
    node('d', 'simulated', false),
  ];
  const external = { '--network-plugin': ['external'] };
  t.regex(pluginChangeProblems(nodes, external).join('\n'), /^.* on a: Docker.*\n.* on b: .*kubectl drain.*$/);
  t.deepEqual(pluginChangeProblems(nodes, { '--network-plugin': ['troupe'] }), []);
  const problems = (flags: SettingValues['flags']) => changeProblems(withoutFiles(), withoutFiles(flags), 1).join();
  t.regex(problems({ '--network-policies': ['external'] }), /requires --network-plugin external/);
  t.is(problems({ ...external, '--network-policies': ['external'] }), '');
});

test('an encryption key can be used for writes only after all control-plane nodes can read with it', (t) => {
  t.regex(changeProblems(withoutFiles(), encrypted('one', 'identity'), 3).join(), /could not read/);
  t.regex(changeProblems(encrypted('one'), encrypted('two', 'one'), 2).join(), /could not read/);
  t.deepEqual(changeProblems(withoutFiles(), encrypted('one', 'identity'), 1), []);
  t.deepEqual(changeProblems(withoutFiles(), encrypted('identity', 'one'), 3), []);
  t.deepEqual(changeProblems(encrypted('one', 'two'), encrypted('two', 'one'), 3), []);
  t.regex(changeProblems(withoutFiles({ '--rebalance': [] }), encrypted('one'), 1).join(), /changed alone/);
});

test('the key that the cluster writes with cannot be removed', (t) => {
  t.regex(changeProblems(encrypted('one', 'identity'), encrypted('two', 'identity'), 1).join(), /the key "one"/);
  t.regex(changeProblems(encrypted('one'), withoutFiles(), 1).join(), /the key "one"/);
  t.deepEqual(changeProblems(encrypted('two', 'one'), encrypted('two'), 1), []);
  t.deepEqual(changeProblems(encrypted('identity', 'one'), withoutFiles(), 1), []);
});

test('a machine is rejected if its version would ignore a setting, or if it expects another value', (t) => {
  const settings = { ...encrypted('one'), revision: 1 };
  const old = { id: '', secret: '', machine: { name: 'm2', keys: {} }, knownFlags: [] };
  const expecting = (values: SettingValues) => ({
    ...old,
    knownFlags: ['--encryption-config'],
    expectedSettings: settingHashes(values),
  });
  t.regex(findSettingsMismatch(old, true, settings, fleet) ?? '', /would ignore the cluster's --encryption-config/);
  t.is(findSettingsMismatch(old, false, settings, fleet), undefined);
  t.is(findSettingsMismatch(expecting(encrypted('one')), true, settings, fleet), undefined);
  t.regex(findSettingsMismatch(expecting(encrypted('two')), true, settings, fleet) ?? '', /a different value/);
});

test('changing the labels and taints of a machine preserves those set by others', (t) => {
  const foreign = { key: 'maintenance', effect: 'NoSchedule' };
  const node = { metadata: { resourceVersion: '7' }, spec: { taints: [foreign, { key: 'a', effect: 'NoSchedule' }] } };
  const before = { '--node-labels': ['x=1', 'y=1'], '--node-taints': ['a:NoSchedule'] };
  const metadata = { resourceVersion: '7', labels: { x: null, y: '2' } };
  t.deepEqual(nodePatch(node, before, { ...before, '--node-labels': ['y=2'] }), { metadata });
  t.deepEqual(nodePatch(node, before, { '--node-labels': ['y=2'], '--node-taints': ['b:NoExecute'] }), {
    metadata,
    spec: { taints: [foreign, { key: 'b', effect: 'NoExecute' }] },
  });
});

test('only a control-plane node reads or replaces all settings, and no file name is a path', async (t) => {
  const directory = directoryWith(t);
  const folder = new FleetDirectory(path.join(directory, 'fleet.json'));
  folder.writeSecret('redisAdmin', 'password');
  const accepted: unknown[] = [];
  const settings = { ...encrypted('one'), revision: 1 };
  const follower = {
    status: () => ({ settings, era: 0, knownFlags: [], pending: {}, failed: {} }),
    accept: (one: unknown) => void accepted.push(one),
  };
  const statusOf = async (method: string, authorization?: string, body: unknown = settings) => {
    const request = Object.assign(new IncomingMessage(new Socket()), {
      method,
      url: '/settings',
      headers: { authorization },
    });
    request.push(JSON.stringify(body));
    request.push(null);
    return (await handleSettingsRequest(request, folder, follower))[0];
  };
  const credential = settingsCredential(folder);
  t.deepEqual([await statusOf('GET'), await statusOf('PUT', 'Bearer other')], [403, 403]);
  t.is(await statusOf('PUT', credential, { ...settings, files: { '../redis/redis.conf': '' } }), 400);
  t.deepEqual(accepted, []);
  t.deepEqual([await statusOf('GET', credential), await statusOf('PUT', credential)], [200, 200]);
  t.deepEqual(accepted, [settings]);
});
