/** What the cases share: a user's shell, and an application. */
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { deadlineFor } from '../../../harness/deadlines.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import type { User, UserMachine } from '../../../harness/platforms/user-machine.js';

export const WEB_URL = 'http://127.0.0.1:30080/';

export interface ShellResult {
  readonly code: number;
  /** Both streams. */
  readonly output: string;
}

export function runShell(user: User, script: string, bin?: string): Promise<ShellResult> {
  const options = { timeout: deadlineFor(600_000), maxBuffer: 16 * 1_024 * 1_024 };
  return new Promise((resolve) => {
    execFile('env', user.shell(`exec 2>&1\n${script}`, bin), options, (error, output) =>
      resolve({ code: error ? Number(error.code ?? 1) : 0, output }),
    );
  });
}

/** The manual's image would come from a registry. */
export async function standInForBusybox({ docker }: UserMachine): Promise<void> {
  await docker.getImage(TEST_IMAGE).tag({ repo: 'busybox', tag: '1.37' });
}

/** A pod serves for a moment after its deletion, until every node has stopped routing to it. */
export function webApplication(replicas: number): object {
  const labels = { app: 'web' };
  const container = {
    name: 'web',
    image: TEST_IMAGE,
    command: ['sh', '-c', 'trap exit TERM; hostname > /tmp/index.html; httpd -f -p 8080 -h /tmp & wait'],
    readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 1, timeoutSeconds: 5 },
    lifecycle: { preStop: { sleep: { seconds: 10 } } },
  };
  const spread = { topologyKey: 'kubernetes.io/hostname', maxSkew: 1, whenUnsatisfiable: 'ScheduleAnyway' };
  const spec = {
    containers: [container],
    topologySpreadConstraints: [{ ...spread, labelSelector: { matchLabels: labels } }],
  };
  const deployment = { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } };
  const service = { type: 'NodePort', selector: labels, ports: [{ port: 80, targetPort: 8080, nodePort: 30_080 }] };
  const items = [
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec: deployment },
    { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec: service },
  ];
  return { apiVersion: 'v1', kind: 'List', items };
}

export async function apply(user: User, manifest: object): Promise<void> {
  const file = `${user.dataDirectory}/../manifest.json`;
  await writeFile(file, JSON.stringify(manifest));
  await user.troupe('k', 'apply', '-f', file);
}

export async function readItems<T>(user: User, ...args: string[]): Promise<T[]> {
  return (JSON.parse(await user.troupe('k', 'get', ...args, '-o', 'json')) as { items: T[] }).items;
}

/** The command lines of Troupe's processes and servers, on the user's machine. */
export async function listProcesses(user: User): Promise<string[]> {
  const { output } = await runShell(
    user,
    "for file in /proc/[0-9]*/cmdline; do tr '\\0' ' ' 2>/dev/null < $file || :; echo; done",
  );
  return output
    .split('\n')
    .filter(
      (line) =>
        /main\.js (up|host|gateway|node) |^\S*(nats|redis)-server|troupe-guard/.test(line) && !line.includes('cmdline'),
    );
}
