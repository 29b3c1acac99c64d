/** What a CRI node offers beyond the main job, through kubectl. */
import assert from 'node:assert/strict';
import type { V1Node, V1Pod } from '@kubernetes/client-node';
import type { Progress } from '../../../../server/process/progress.js';
import { until } from '../../../harness/deadlines.js';
import { aPod, type WorkloadOptions } from '../../../harness/fixtures/a-workload.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { runTroupe, type TroupeProcess } from '../../../harness/cluster/troupe-process.js';
import type { BareMachine } from '../../../harness/platforms/bare-machine.js';
import { HOST_PORT } from './leftovers.js';

export async function runFeatureJob(troupe: TroupeProcess, machine: BareMachine, progress: Progress): Promise<void> {
  const k = troupe.kubectl;
  const [node] = ((await k.get('nodes')) as { items: V1Node[] }).items;
  const { runtimeHandlers = [], features } = node!.status!;
  const apply = (name: string, options: WorkloadOptions) =>
    k.apply(aPod(name, { image: TEST_IMAGE, command: ['sleep', '10000'], ...options }));
  const run = async (name: string, options: WorkloadOptions, script: string) => {
    await apply(name, options);
    await k.ok(`wait --for=condition=Ready pod/${name} --timeout=60s`).catch(async (error: Error) => {
      throw new Error(`${error.message}\n${await k.ok(`describe pod ${name}`)}`);
    });
    return k.ok(['exec', name, '--', 'sh', '-c', script]);
  };
  const staysPending = async (name: string, options: WorkloadOptions, reason: string) => {
    await apply(name, options);
    await until(
      () => k.ok(`get pod ${name} -o jsonpath={.status.conditions[0].message}`),
      (text) => text.includes(reason),
    );
  };

  await progress.step('User namespace', async () => {
    const volumes = [{ name: 'scratch', emptyDir: {} }];
    const mapped = {
      pod: { hostUsers: false, volumes },
      container: { volumeMounts: [{ name: 'scratch', mountPath: '/scratch' }] },
    };
    if (!runtimeHandlers[0]?.features?.userNamespaces)
      return staysPending('mapped', mapped, 'a container runtime without user namespaces');
    const script =
      'touch /scratch/file; stat -c %u /scratch/file /etc/hosts /var/run/secrets/kubernetes.io/serviceaccount/token; cat /proc/self/uid_map';
    assert.match(await run('mapped', mapped, script), /^0\n0\n0\n +0 +\d{10} +65536\n$/);
  });
  await progress.step('supplementalGroupsPolicy', async () => {
    const strict = {
      pod: {
        securityContext: { runAsUser: 5, runAsGroup: 6, supplementalGroups: [7], supplementalGroupsPolicy: 'Strict' },
      },
    };
    if (!features?.supplementalGroupsPolicy)
      return staysPending('strict', strict, 'a container runtime without supplementalGroupsPolicy');
    assert.equal(await run('strict', strict, 'id -G'), '6 7\n');
    const { status }: V1Pod = await k.get('pod strict');
    assert.deepEqual(status!.containerStatuses![0]!.user, { linux: { uid: 5, gid: 6, supplementalGroups: [6, 7] } });
  });
  await progress.step('RuntimeClass, a host port, an image volume and a privileged container', async () => {
    await k.apply({ apiVersion: 'node.k8s.io/v1', kind: 'RuntimeClass', metadata: { name: 'named' }, handler: 'runc' });
    const pod = { runtimeClassName: 'named', volumes: [{ name: 'image', image: { reference: TEST_IMAGE } }] };
    const container = {
      ports: [{ containerPort: 80, hostPort: HOST_PORT }],
      volumeMounts: [{ name: 'image', mountPath: '/image' }],
      securityContext: { privileged: true },
    };
    assert.equal(
      await run('mixed', { pod, container }, 'httpd -h /image > /dev/null 2>&1; grep Seccomp: /proc/self/status'),
      'Seccomp:\t0\n',
    );
    assert.match(await machine.sh(`busybox wget -qO- -Y off http://192.168.77.2:${HOST_PORT}/etc/group`), /^root:/);
  });
  await progress.step('kubectl debug', async () => {
    await k.ok([
      'debug',
      'mixed',
      '--image',
      TEST_IMAGE,
      '--target',
      'main',
      '--profile',
      'general',
      '-c',
      'debugger',
      '--',
      'ps',
    ]);
    await until(
      async () => (await k.run('logs mixed -c debugger')).stdout,
      (log) => log.includes('sleep 10000'),
    );
  });
  await progress.step('The archive and the files for collectors have the log of a deleted pod', async () => {
    await apply('job', { command: ['echo', 'last words'], pod: { restartPolicy: 'Never' } });
    await k.ok('wait --for=jsonpath={.status.phase}=Succeeded pod/job --timeout=60s');
    await until(
      () => machine.sh('cat /var/log/containers/job_* || true'),
      (text) => text.endsWith('Z stdout F last words\n'),
    );
    await k.ok('delete pod job');
    assert.match(
      (await runTroupe(['logs', '--data', troupe.dataDirectory, '--grep', 'last words'], troupe.owner)).stdout,
      /last words/,
    );
  });
}
