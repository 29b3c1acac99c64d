/** Real processes with the defects of planted-defects.ts, and the steps that their tests share. */
import { setTimeout as pause } from 'node:timers/promises';
import type { ExecutionContext } from 'ava';
import { ClusterClient } from '../../../client/cluster-client.js';
import type { ProblemList } from '../../../schemas/problems/problem.js';
import { ClusterProcesses } from '../../harness/cluster/cluster-processes.js';
import { deadlineFor } from '../../harness/deadlines.js';
import { freePort } from '../../harness/cluster/nats-server.js';
import { startTroupe, troupeEntryPoint, type TroupeOptions } from '../../harness/cluster/troupe-process.js';
import { isLong } from '../../harness/test-size.js';

const PLANT = ['--import', new URL('./planted-defects.js', import.meta.url).href];
/** The long form uses the default limit. */
const LIMIT = isLong ? [] : ['--stall-limit', '2s'];

export const DEPLOYMENTS = '/apis/apps/v1/namespaces/default/deployments';
export const PODS = '/api/v1/namespaces/default/pods';

export const podOf = (name: string, defect = '') => ({
  metadata: { name, labels: { app: name, defect } },
  spec: { containers: [{ name: 'main', image: defect || 'web' }] },
});

export const deploymentOf = (name: string, defect = '') => ({
  metadata: { name, labels: { defect } },
  spec: { selector: { matchLabels: { app: name } }, template: podOf(name) },
});

export class DefectiveCluster {
  constructor(
    readonly kubeconfig: string,
    readonly processes: readonly { readonly output: string; readonly pid: number }[],
  ) {}

  /** The causes of all restarts so far. */
  get restarts(): string[] {
    return this.processes.flatMap(({ output }) => output.match(/(?<=^troupe: ).*(?=; restarting)/gm) ?? []);
  }

  async send(method: string, path: string, body?: object): Promise<any> {
    const client = await ClusterClient.connect({ kubeconfig: this.kubeconfig }, { retry: 'never' });
    const contentType = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    return client.json(method, path, { body, contentType }).finally(() => client.close());
  }

  /** Failed attempts are repeated, because the API restarts. */
  async until<T>(what: string, attempt: () => Promise<T>): Promise<NonNullable<T>> {
    let error: unknown;
    for (const end = Date.now() + deadlineFor(60_000); Date.now() < end; await pause(300)) {
      const result = await attempt().catch((thrown) => void (error = thrown));
      if (result) return result;
    }
    throw new Error(`${what}: ${String(error)}\n${this.processes.map(({ output }) => output).join('\n')}`);
  }

  /** The stall may come before the response. */
  create(path: string, object: { metadata: { name: string } }) {
    const read = () => this.send('GET', `${path}/${object.metadata.name}`);
    return this.until('created', () => this.send('POST', path, object).catch(read));
  }

  label(path: string, defect: string) {
    return this.until('labelled', () => this.send('PATCH', path, { metadata: { labels: { defect } } }));
  }

  isAvailable(name: string) {
    const read = () => this.send('GET', `${DEPLOYMENTS}/${name}`);
    return this.until(`${name} is available`, async () => (await read()).status.availableReplicas);
  }

  async deploy(name: string, defect?: string) {
    await this.create(DEPLOYMENTS, deploymentOf(name, defect));
    await this.isAvailable(name);
  }

  async problems(reason = 'SetAside') {
    const list: ProblemList = await this.until('listed', () => this.send('GET', '/troupe/v1/problems'));
    return list.problems.filter((problem) => problem.reason === reason);
  }

  isSetAside(name: string) {
    return this.until(`${name} is set aside`, async () =>
      (await this.problems()).find(({ owner }) => owner.name === name),
    );
  }
}

export async function startSingle(t: ExecutionContext, options: TroupeOptions = {}) {
  const as = { program: [...PLANT, troupeEntryPoint] };
  const troupe = await startTroupe(t, { api: `127.0.0.1:${await freePort()}`, flags: LIMIT, as, ...options });
  return Object.assign(new DefectiveCluster(troupe.kubeconfig, [troupe]), { troupe });
}

export async function startSeparateNode(t: ExecutionContext) {
  const all = await ClusterProcesses.start({ hosts: 2, nodeExecArgv: PLANT, nodeFlags: ['--stall-limit', '1s'] });
  t.teardown(() => all.stop());
  return Object.assign(new DefectiveCluster(all.kubeconfig, all.nodes), { all });
}

export async function startThreeHosts(t: ExecutionContext, hostFlags: readonly string[] = []) {
  const all = await ClusterProcesses.start({ hosts: 3, execArgv: PLANT, storeFlags: LIMIT, hostFlags });
  t.teardown(() => all.stop());
  return Object.assign(new DefectiveCluster(all.kubeconfig, [...all.hosts, all.gateway]), { all });
}
