/** What a user does first with a cluster, through kubectl. It needs three pods, and deadlines follow TROUPE_SLOWNESS. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { V1PodList } from '@kubernetes/client-node';
import type { Progress } from '../../../../server/process/progress.js';
import { aDeployment, aPod } from '../../../harness/fixtures/a-workload.js';
import { deadlineFor, slowness, until } from '../../../harness/deadlines.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { type KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { runTroupe } from '../../../harness/cluster/troupe-process.js';

export interface MainJobTarget {
  /** Its `entering` prefix is the user's side: the Ingress and the forwarded port are requested from there. */
  readonly kubectl: KubectlSession;
  /** The ingress proxy's HTTP address on the user's side. The default is `127.0.0.1:80`. */
  readonly ingress?: string;
  /** A busybox image that the engine has. The default is `TEST_IMAGE`. */
  readonly image?: string;
}

const NAMESPACE = 'main-job';
const HOST = 'web.example';
const PORT = 8_080;
const REQUEST_SECONDS = 5 * slowness;

function manifests(image: string) {
  const serve = `mkdir /tmp/www; hostname > /tmp/www/index.html; exec httpd -f -p ${PORT} -h /tmp/www`;
  const readinessProbe = { httpGet: { path: '/', port: PORT }, periodSeconds: 2, timeoutSeconds: REQUEST_SECONDS };
  const web = aDeployment('web', { replicas: 1, image, command: ['sh', '-c', serve], container: { readinessProbe } });
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'web' },
    spec: { selector: { app: 'web' }, ports: [{ port: 80, targetPort: PORT }] },
  };
  const backend = { service: { name: 'web', port: { number: 80 } } };
  const ingress = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name: 'web' },
    spec: { rules: [{ host: HOST, http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }] },
  };
  const claim = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '16Mi' } } },
  };
  const client = aPod('client', {
    image,
    command: ['sleep', '100000'],
    container: { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
    pod: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
  });
  return { all: [web, service, ingress, claim, client], client };
}

/**
 * Leaves the Deployment and Service `web` and the pod `client` running in the namespace `main-job`, and can be run
 * again, for example after a reboot. Rejects with the failed step, the pods and their events.
 */
export async function runMainJob(target: MainJobTarget, progress: Progress): Promise<void> {
  const k = target.kubectl.in(NAMESPACE);
  const { all, client } = manifests(target.image ?? TEST_IMAGE);
  const step = <T>(title: string, work: () => Promise<T>): Promise<T> =>
    progress.step(title, work).catch(async (error: Error) => {
      const { stdout, stderr } = await k.run('get pods,pvc,events -o wide');
      throw new Error(`${title}: ${error.message}\n${stdout}${stderr}`, { cause: error });
    });

  const pod = await step('Deployment with an HTTP probe', async () => {
    await k.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE } }, ...all);
    await k.ok('rollout status deployment/web --timeout=40s');
    await k.ok('wait --for=condition=Ready pod/client --timeout=40s');
    const { items } = (await k.get('pods -l app=web --field-selector status.phase=Running')) as V1PodList;
    return { name: items[0]!.metadata!.name!, ip: items[0]!.status!.podIP! };
  });
  const reaches = (request: () => Promise<string>) => until(request, (page) => page.trim() === pod.name, 15_000);
  const fromPod = (url: string) => async () => {
    const { stdout, stderr } = await k.run(`exec client -- timeout ${REQUEST_SECONDS} wget -qO- ${url}`);
    return stdout || stderr;
  };

  const word = `written-${Date.now()}`;
  await step('exec', async () => {
    assert.equal(await k.ok('exec -i client -- tee /data/word', { input: word }), word);
    assert.equal((await k.run(['exec', 'client', '--', 'sh', '-c', 'exit 7'])).code, 7);
  });
  await step('Pod to pod', () => reaches(fromPod(`http://${pod.ip}:${PORT}`)));
  await step('Service', async () =>
    reaches(fromPod(`http://${await k.ok('get service web -o jsonpath={.spec.clusterIP}')}`)),
  );
  await step('DNS', () => reaches(fromPod('http://web')));
  await step('Ingress', () => reaches(() => requestAsUser(k, target.ingress ?? '127.0.0.1:80')));
  await step('port-forward', async () => {
    const forward = k.start('port-forward --address 127.0.0.1 service/web :80');
    try {
      const [, address] = await forward.prints(/Forwarding from (\S+)/);
      await reaches(() => requestAsUser(k, address!));
    } finally {
      await forward.stop();
    }
  });
  await step('troupe doctor', async () => {
    const args = ['doctor', '--kubeconfig', k.kubeconfig, '--data-path'];
    const { stdout } = await runTroupe(args, { entering: k.entering }).catch((error: Error & { stdout: string }) => {
      throw new Error(`${error.message}${error.stdout}`);
    });
    assert.match(stdout, /^ok +data path: on .*, a test pod reached another pod, a Service, DNS and the API/);
  });
  await step('Volume that outlives its pod', async () => {
    await k.ok('delete pod client');
    await k.apply(client);
    await k.ok('wait --for=condition=Ready pod/client --timeout=40s');
    assert.equal(await k.ok('exec client -- cat /data/word'), word);
  });
}

/** Returns the page, or the error. */
async function requestAsUser({ entering }: KubectlSession, address: string): Promise<string> {
  const wget = ['busybox', 'wget', '-qO-', '-Y', 'off', '--header', `Host: ${HOST}`, `http://${address}/`];
  const [program, ...args] = [...entering, ...wget];
  return promisify(execFile)(program!, args, { timeout: deadlineFor(5_000) }).then(
    ({ stdout }) => stdout,
    (error: Error) => error.message,
  );
}
