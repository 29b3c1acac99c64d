/**
 * Probes and lifecycle hooks on a real Docker Engine run in the kubelet's order, and their results are interpreted as
 * it does.
 */
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';

const check = await onCluster({ runtime: 'docker' });

const sh = (script: string) => ({ image: TEST_IMAGE, command: ['sh', '-c', script] });
const everySecond = (...command: string[]) => ({
  exec: { command },
  periodSeconds: 1,
  timeoutSeconds: 20,
  failureThreshold: 1,
});
const hasFile = (file: string) => everySecond('test', '-f', file);

// biome-ignore lint/suspicious/noExplicitAny: a status that a test looks into
const firstOf = async (k: KubectlSession, pod: string): Promise<any> =>
  (await k.get(`pod ${pod}`)).status.containerStatuses?.[0];

check('probe commands expand the variables of the spec, and $$ becomes $', async (t, { k }) => {
  const env = [{ name: 'DB_USER', value: 'app' }];
  const variable = { ...sh('touch /tmp/user-$DB_USER; sleep 3600'), env };
  const escaped = sh('echo 1 > /tmp/pid; sleep 3600');
  await k.apply(
    aPod('variable', { container: { ...variable, readinessProbe: hasFile('/tmp/user-$(DB_USER)') } }),
    aPod('escaped', { container: { ...escaped, readinessProbe: everySecond('sh', '-c', 'kill -0 $$(cat /tmp/pid)') } }),
  );
  t.regex(await k.ok('wait --for=condition=Ready pod --all --timeout=60s'), /escaped[^]*variable/);
});

check('a container starts only after the postStart hook of the previous one has completed', async (t, { k }) => {
  const volumeMounts = [{ name: 'o', mountPath: '/o' }];
  const postStart = { exec: { command: ['sh', '-c', 'sleep 2; touch /o/proxy-is-ready'] } };
  const containers = [
    {
      name: 'proxy',
      ...sh('until test -e /o/app-has-run; do sleep 0.2; done'),
      volumeMounts,
      lifecycle: { postStart },
    },
    { name: 'app', ...sh('ls /o/proxy-is-ready; code=$?; touch /o/app-has-run; exit $code'), volumeMounts },
  ];
  const volumes = [{ name: 'o', emptyDir: {} }];
  await k.apply(aPod('order', { pod: { restartPolicy: 'Never', containers, volumes } }));
  const { status } = await until(
    () => k.get('pod order'),
    (found) => ['Succeeded', 'Failed'].includes(found.status.phase),
    60_000,
  );
  t.is(status.phase, 'Succeeded');
});

check('an HTTP hook succeeds regardless of the response', async (t, { k }) => {
  const lifecycle = { postStart: { httpGet: { path: '/warm-up', port: 8080 } } };
  // A hook can run before its own container listens, so an earlier container of the pod is the server.
  const untilListening = { exec: { command: ['sh', '-c', 'until test -e /tmp/listening; do sleep 0.1; done'] } };
  const serve = sh('mkdir /w; httpd -p 8080 -h /w; touch /tmp/listening; exec sleep 3600');
  const containers = [
    { name: 'server', ...serve, lifecycle: { postStart: untilListening } },
    { name: 'hooked', ...sh('exec sleep 3600'), lifecycle },
  ];
  await k.apply(aPod('warm', { pod: { containers } }));
  await k.ok('wait --for=condition=Ready pod/warm --timeout=60s');
  t.is(await k.ok('get pod warm -o jsonpath={.status.containerStatuses[*].restartCount}'), '0 0');
});

check('a terminating pod becomes unready as soon as its readiness probe fails', async (t, { k }) => {
  const script = "touch /tmp/ready; trap 'rm /tmp/ready' TERM; until test -e /tmp/drained; do sleep 0.2; done";
  const container = { ...sh(script), readinessProbe: hasFile('/tmp/ready') };
  await k.apply(aPod('draining', { container, pod: { terminationGracePeriodSeconds: 120 } }));
  await k.ok('wait --for=condition=Ready pod/draining --timeout=60s');
  await k.ok('delete pod draining --wait=false');
  const unready = await until(
    () => firstOf(k, 'draining'),
    ({ ready }) => !ready,
    10_000,
  );
  t.truthy(unready.state.running);
  await k.run('exec draining -- touch /tmp/drained'); // The container may exit before the command does.
});
