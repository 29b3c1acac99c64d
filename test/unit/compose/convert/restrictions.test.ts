/** The keys that restrict a service reach the node agent. */
import test from 'ava';
import { resourcesOf } from '../../../../node-agent/pod/container-spec.js';
import type { Pod } from '../../../../schemas/meta/object.js';
import { CONTAINER_OPTIONS } from '../../../../schemas/stacks/container-options.js';
import { type FileOwner, fileOwnerOf } from '../../../../schemas/stacks/pod-restrictions.js';
import { tmpfsFlagsOf } from '../../../../schemas/stacks/pod-settings.js';
import { containerOf, convert, templateOf, web } from './converted.js';

async function podFor(keys: string): Promise<Pod> {
  const conversion = await convert(web(keys, 'secrets: {s: {environment: TOKEN}}\nconfigs: {c: {content: text}}'));
  const notices = [...conversion.refusals, ...conversion.warnings];
  if (notices.length > 0) throw new Error(JSON.stringify(notices));
  return templateOf(conversion) as Pod;
}

async function ownerFor(keys: string): Promise<FileOwner | undefined> {
  const pod = await podFor(keys);
  return fileOwnerOf(pod, pod.spec.volumes![0]!.name);
}

test("a secret or config gets its owner and mode, or else the service's user if not everyone may read it", async (t) => {
  t.deepEqual(await ownerFor('secrets: [{source: s, uid: "1000", mode: 0400}]'), { uid: 1000, gid: 0, mode: 0o400 });
  t.deepEqual(await ownerFor('user: app, configs: [{source: c, gid: "7"}]'), { uid: 0, gid: 7, mode: undefined });
  t.deepEqual(await ownerFor('user: "5:6", secrets: [{source: s, mode: 0440}]'), { uid: 5, gid: 6, mode: 0o440 });
  t.is(await ownerFor('user: app, secrets: [s]'), undefined);
  t.is(await ownerFor('user: app, secrets: [{source: s, mode: 0555}]'), undefined);
});

test("a file of root keeps its mode, and another's stays readable on a node of 0.3.0", async (t) => {
  const modeFor = async (keys: string) => (await podFor(keys)).spec.volumes![0]!.secret!.items![0]!.mode;
  t.is(await modeFor('secrets: [{source: s, mode: 0400}]'), 0o400);
  t.is(await modeFor('user: "5", secrets: [{source: s, uid: "0", mode: 0400}]'), 0o400);
  t.is(await modeFor('secrets: [{source: s, uid: "5", mode: 0400}]'), 0o444);
});

test("both keys for a limit of processes apply to the service's container only, and -1 is none", async (t) => {
  const limitsFor = async (keys: string) => {
    const pod = await podFor(`${keys}, pre_start: [{command: migrate}]`);
    return [...pod.spec.containers, ...pod.spec.initContainers!].map((one) => resourcesOf(pod, one, 2 ** 30).pidsLimit);
  };
  t.deepEqual(await limitsFor('pids_limit: 10'), [10, 10]);
  t.deepEqual(await limitsFor('deploy: {resources: {limits: {pids: 20}}}'), [20, 20]);
  t.deepEqual(await limitsFor('pids_limit: -1'), [undefined, undefined]);
});

test('a tmpfs gets its mode and owner, and the node takes no other option from the annotation', async (t) => {
  const flagsFor = async (keys: string) => {
    const pod = await podFor(keys);
    return tmpfsFlagsOf(pod, pod.spec.volumes![0]!.name).join();
  };
  t.is(await flagsFor('tmpfs: ["/t:exec,mode=700,uid=5"]'), 'nosuid,nodev,mode=700,uid=5');
  t.is(await flagsFor('volumes: [{type: tmpfs, target: /t, tmpfs: {mode: 0750}}]'), 'nosuid,nodev,noexec,mode=750');
  const annotations = { 'stack.troupe.dev/tmpfs-flags': 'v=bind,size=9g,mode=9,uid=x,gid=2' };
  t.deepEqual(tmpfsFlagsOf({ metadata: { annotations } }, 'v'), ['gid=2']);
});

test('SELinux labels become seLinuxOptions, and an empty restriction is no refusal', async (t) => {
  const conversion = await convert(web('cpuset: "", security_opt: ["label=type:strict_t", "label:level:s0:c1,c2"]'));
  t.deepEqual([conversion.refusals, conversion.warnings], [[], []]);
  t.deepEqual(containerOf(conversion).securityContext?.seLinuxOptions, { type: 'strict_t', level: 's0:c1,c2' });
});

test("a pre_start step has the service's restrictions and limits", async (t) => {
  const pod = await podFor(
    'cap_drop: [ALL], cap_add: [CHOWN], read_only: true, security_opt: [no-new-privileges], mem_limit: 64m, cpus: 1, ' +
      'ulimits: {nofile: 64}, user: "5:6", pre_start: [{command: a, user: "0"}, {command: b, privileged: true}]',
  );
  const [step, privileged] = pod.spec.initContainers!;
  t.like(step, {
    resources: { limits: { cpu: '1', memory: '64Mi' } },
    securityContext: {
      capabilities: { add: ['CHOWN'], drop: ['ALL'] },
      readOnlyRootFilesystem: true,
      allowPrivilegeEscalation: false,
      runAsUser: 0,
      runAsGroup: undefined,
    },
  });
  t.like(privileged!.securityContext, { privileged: true, allowPrivilegeEscalation: undefined });
  const options: unknown = JSON.parse(pod.metadata.annotations![CONTAINER_OPTIONS]!);
  t.like(options, { 'pre-start-0': { ulimits: { nofile: { soft: 64, hard: 64 } } } });
});

test('a pre_start step of a privileged service is not privileged', async (t) => {
  const pod = await podFor('privileged: true, pre_start: [{command: a}]');
  t.falsy(pod.spec.initContainers![0]!.securityContext?.privileged);
});

test('a mount option that protects something is refused instead of ignored', async (t) => {
  const refusalsFor = async (text: string) => (await convert(text)).refusals.map(({ code }) => code);
  const share = (options: string) =>
    web('volumes: [share:/n]', `volumes: {share: {driver_opts: {type: nfs, o: "addr=nas,${options}", device: ":/e"}}}`);
  for (const option of ['sec=krb5p', 'xprtsec=tls', 'noexec', 'nosuid'])
    t.deepEqual(await refusalsFor(share(option)), ['restriction'], option);
  t.deepEqual(await refusalsFor(share('sec=sys,nolock,soft')), []);
  const bind = web('volumes: [{type: bind, source: /srv, target: /srv, bind: {recursive: disabled}}]');
  t.deepEqual(await refusalsFor(bind), ['restriction']);
});
