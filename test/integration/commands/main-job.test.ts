/** The main job on separate processes over NATS and Redis, with real containers. */
import '../../harness/cluster/in-cluster-setting.js';
import { deadlineFor, until } from '../../harness/deadlines.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';

const withContainers = await onCluster({ runtime: 'docker' });

const labels = { app: 'web' };
const serve = 'mkdir /www; echo $VERSION | tee /www/index.html; trap exit TERM; httpd -f -p 8080 -h /www & wait';
const timeout = `--timeout=${deadlineFor(60_000)}ms`;

async function deploy(k: KubectlSession, version: string): Promise<void> {
  const container = {
    name: 'web',
    image: TEST_IMAGE,
    command: ['sh', '-c', serve],
    env: [{ name: 'VERSION', value: version }],
    readinessProbe: { exec: { command: ['wget', '-qO-', 'http://127.0.0.1:8080'] }, periodSeconds: 1 },
  };
  const template = { metadata: { labels }, spec: { containers: [container] } };
  const spec = { replicas: 2, selector: { matchLabels: labels }, template };
  await k.apply({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec });
  await k.ok(`rollout status deployment/web ${timeout}`);
}

withContainers(
  'a Deployment answers through its Service, is updated, and is deleted with its pods',
  async (t, { k }) => {
    const expectOutput = async (command: string, expected: string) =>
      t.is(
        await until(
          async () => (await k.run(command)).stdout,
          (text) => text === expected,
        ),
        expected,
      );
    const request = 'exec deployment/web -- timeout 3 wget -qO- http://web';
    await deploy(k, 'one');
    await k.ok('expose deployment web --port 80 --target-port 8080');
    await expectOutput(request, 'one\n');
    await deploy(k, 'two');
    await expectOutput('logs -l app=web', 'two\ntwo\n');
    await expectOutput(request, 'two\n');
    await k.ok(`delete deployment web --cascade=foreground ${timeout}`);
    t.deepEqual((await k.get('pods,replicasets')).items, []);
  },
);
