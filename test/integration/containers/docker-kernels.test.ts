/** Troupe on engines whose kernel differs from this machine's: one with SELinux, and one without the memory cgroup. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { until } from '../../harness/deadlines.js';
import { aConfigMap, aPod } from '../../harness/fixtures/a-workload.js';
import { serveEditedEngine } from '../../harness/cluster/edited-engine.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { runTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';

const why = await findSkipReason({ runtime: 'docker' });
const check = (title: string, body: (t: ExecutionContext) => Promise<void>) =>
  why ? test.skip(`${title} (skipped: ${why})`, () => {}) : test.serial(title, body);

const sleeping = { image: TEST_IMAGE, command: ['sleep', '10000'] };

async function startOn(t: ExecutionContext, ...edits: Parameters<typeof serveEditedEngine>[1]) {
  const { socketPath, created } = await serveEditedEngine(t, edits);
  const as = { env: { DOCKER_HOST: `unix://${socketPath}` } };
  const troupe = await startTroupe(t, { runtime: 'docker', flags: ['--network', 'off'], as });
  return { troupe, k: troupe.kubectl, created };
}

check('without the memory cgroup, the node, the problems and the pod name the cause and the fix', async (t) => {
  const discarded = 'Your kernel does not support memory limit capabilities. Limitation discarded.';
  const { troupe, k } = await startOn(
    t,
    [/\/info$/, { MemoryLimit: false, SwapLimit: false }],
    [/\/containers\/create$/, { Warnings: [discarded] }],
  );
  const explained = /memory limits are not enforced .* add cgroup_enable=memory .*\/boot\/firmware\/cmdline\.txt/;
  await k.apply(aPod('limited', { ...sleeping, container: { resources: { limits: { memory: '32Mi' } } } }));
  await k.ok('wait --for=condition=Ready pod/limited --timeout=60s');
  const warnings = await until(
    () => k.ok('get events --field-selector type=Warning'),
    (events) => events.includes('LimitNotEnforced') && events.includes('ContainerRuntimeWarning'),
  );
  t.regex(warnings, explained);
  t.true(warnings.includes(discarded));
  t.notRegex(warnings, /swap/);
  t.regex(await k.ok('get nodes -o jsonpath={..conditions[?(@.type=="ResourceLimitsUnenforced")].message}'), explained);
  const problems = await runTroupe(['problems', '--kubeconfig', troupe.kubeconfig, '-o', 'json']).catch(
    (failed: { stdout: string }) => failed,
  );
  t.regex(problems.stdout, explained);
});

check("with SELinux, a pod's containers share a level, and all volumes but host paths are relabeled", async (t) => {
  const { k, created } = await startOn(
    t,
    [/\/info$/, { SecurityOptions: ['name=seccomp,profile=builtin', 'name=selinux'] }],
    [/\/containers\/\w+\/json$/, { ProcessLabel: 'system_u:system_r:container_t:s0:c1,c2' }],
  );
  const host = mkdtempSync(path.join(tmpdir(), 'troupe-host-'));
  t.teardown(() => rmSync(host, { recursive: true }));
  const volumes = [
    { name: 'config', configMap: { name: 'config' } },
    { name: 'scratch', emptyDir: {} },
    { name: 'claim', persistentVolumeClaim: { claimName: 'claim' } },
    { name: 'host', hostPath: { path: host } },
  ];
  const volumeMounts = [
    ...volumes.map(({ name }) => ({ name, mountPath: `/${name}` })),
    { name: 'scratch', mountPath: '/scratch-part', subPath: 'part' },
    { name: 'host', mountPath: '/host-part', subPath: 'part' },
  ];
  const containers = [
    { name: 'main', ...sleeping, volumeMounts },
    { name: 'typed', ...sleeping, securityContext: { seLinuxOptions: { type: 'container_logreader_t' } } },
  ];
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  await k.apply(
    aConfigMap('config'),
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'claim' }, spec },
    aPod('web', { pod: { containers, volumes, securityContext: { seLinuxOptions: { user: 'system_u' } } } }),
  );
  await k.ok('wait --for=condition=Ready pod/web --timeout=60s');
  const sent = (name?: string) =>
    created.find(
      ({ Labels }) => Labels?.['io.kubernetes.pod.name'] === 'web' && Labels['io.kubernetes.container.name'] === name,
    )!.HostConfig!;
  const labelsOf = (name?: string) => (sent(name).SecurityOpt as string[]).filter((one) => one.startsWith('label='));
  t.deepEqual(labelsOf(), ['label=user:system_u']);
  t.deepEqual(labelsOf('main'), ['label=user:system_u', 'label=level:s0:c1,c2']);
  t.deepEqual(labelsOf('typed'), ['label=type:container_logreader_t', 'label=level:s0:c1,c2']);
  t.deepEqual(Object.fromEntries(sent('main').Binds!.map((bind) => bind.split(':').slice(1))), {
    '/config': 'ro,Z',
    '/scratch': 'rw,Z',
    '/scratch-part': 'rw,Z',
    '/claim': 'rw,z',
    '/var/run/secrets/kubernetes.io/serviceaccount': 'ro,Z',
    '/dev/termination-log': 'rw,Z',
    '/etc/hosts': 'rw,z',
    '/etc/resolv.conf': 'rw,z',
  });
  t.deepEqual(
    sent('main').Mounts!.map(({ Target }) => Target),
    ['/host', '/host-part'],
  );
});
