/** Three control-plane nodes with Docker, and a web server on each behind a Service, an Ingress and a Gateway. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import Docker from 'dockerode';
import { buildBusyboxImage } from '../../../node-agent/containers/docker/local-image.js';
import type { Progress } from '../../../server/process/progress.js';
import type { BareLab } from '../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../tools/lab/lab-machine.js';
import { eventually } from '../deadlines.js';
import { nginxFiles } from '../fixtures/stack-images.js';
import { mustRunOn, parseJoinToken } from './machine-commands.js';
import { runClient, sees } from './scenario.js';

export const WEB_IMAGE = 'troupe/test-web:1';
export const BALANCER_PORT = 8_080;
export const NODE_PORT = 30_080;
export const INGRESS_HOST = 'ingress.example';
export const GATEWAY_HOST = 'gateway.example';

/** POSTs are logged on the machine's disk, which outlasts the pod. */
const NGINX_CONF = `user root; daemon off; error_log stderr; pid /tmp/pid; events {}
http {
  map $request_method $is_post { POST 1; default 0; }
  log_format path $request_uri;
  access_log /posts/log path if=$is_post;
  server { listen 80; return 200 "$hostname\\n"; }
}`;

const MANIFEST = `
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      containers: [{ name: web, image: '${WEB_IMAGE}', volumeMounts: [{ name: posts, mountPath: /posts }] }]
      volumes: [{ name: posts, hostPath: { path: /var/lib/posts, type: DirectoryOrCreate } }]
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec:
  type: LoadBalancer
  selector: { app: web }
  ports: [{ port: ${BALANCER_PORT}, targetPort: 80, nodePort: ${NODE_PORT} }]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: web }
spec:
  rules:
    - host: ${INGRESS_HOST}
      http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: web, port: { number: ${BALANCER_PORT} } } } }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: web }
spec: { gatewayClassName: troupe, listeners: [{ name: http, port: 80, protocol: HTTP }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: web }
spec:
  parentRefs: [{ name: web }]
  hostnames: [${GATEWAY_HOST}]
  rules: [{ backendRefs: [{ name: web, port: ${BALANCER_PORT} }] }]
`;

export interface ListedPod {
  readonly metadata: { readonly uid: string; readonly deletionTimestamp?: string };
  readonly spec: { readonly nodeName?: string };
  readonly status: { readonly podIP?: string; readonly conditions?: readonly { type: string; status: string }[] };
}

export async function loadWebImage(machine: LabMachine): Promise<void> {
  const docker = new Docker(machine.docker);
  await eventually(async () => void (await docker.ping()));
  await buildBusyboxImage(docker, WEB_IMAGE, {
    files: { ...(await nginxFiles()), '/etc/nginx/nginx.conf': { content: NGINX_CONF } },
    changes: ['CMD ["sh", "-c", "mkdir -p /var/lib/nginx /var/log/nginx /posts; exec nginx"]'],
  });
}

export async function createWebCluster(
  { machines }: BareLab,
  progress: Pick<Progress, 'step'>,
  settings: readonly string[] = [],
): Promise<void> {
  const [first, ...others] = machines as [LabMachine, ...LabMachine[]];
  await progress.step('init and two joins', async () => {
    for (const machine of machines) await loadWebImage(machine);
    await mustRunOn(first, 'init', '--runtime', 'docker', ...settings);
    const token = parseJoinToken(await mustRunOn(first, 'machines', 'token', '--control', '--uses', '2'));
    for (const machine of others) await mustRunOn(machine, 'join', token, '--runtime', 'docker');
    await sees(first, ['m1 control', 'm2 control', 'm3 control']);
  });
  await progress.step('a web server on each machine', () => deployWeb(machines));
}

export async function deployWeb(machines: readonly LabMachine[]): Promise<void> {
  await applyText(machines[0]!, MANIFEST);
  await waitForPods(machines[0]!, 'web', machines.length);
}

export async function applyText(machine: LabMachine, manifest: string): Promise<void> {
  writeFileSync(machine.fileIn('var/lib/written.yaml'), manifest);
  await eventually(() => runClient(machine, 'apply', '-f', '/var/lib/written.yaml'));
}

/** Waits until the application has exactly `count` pods that are not terminating, all of them ready, and returns them. */
export function waitForPods(machine: LabMachine, app: string, count: number): Promise<readonly ListedPod[]> {
  const isReady = ({ status }: ListedPod): boolean =>
    status.conditions?.some((condition) => condition.type === 'Ready' && condition.status === 'True') ?? false;
  return eventually(async () => {
    const listed = await runClient(machine, 'get', 'pods', '-l', `app=${app}`, '-o', 'json');
    const { items } = JSON.parse(listed) as { items: readonly ListedPod[] };
    const pods = items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    assert.ok(pods.length === count && pods.every(isReady), `${app} does not have ${count} ready pods`);
    return pods;
  });
}

export async function clusterIpOf(machine: LabMachine, service: string): Promise<string> {
  const listed = await runClient(machine, 'get', 'service', service, '-o', 'json');
  return (JSON.parse(listed) as { spec: { clusterIP: string } }).spec.clusterIP;
}

/** Returns the path of each POST that a web server has received. */
export const receivedPosts = (machines: readonly LabMachine[]): string[] =>
  machines.flatMap((machine) => readFileSync(machine.fileIn('var/lib/posts/log'), 'utf8').split('\n').filter(Boolean));
