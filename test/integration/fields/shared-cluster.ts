/** A `troupe up` process with a team that has `edit` under a quota, an alert receiver and a log sink. Linux only. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';
import type { ExecutionContext } from 'ava';
import { bundles } from '../../../server/api/served-extensions.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { ownRoot } from '../../harness/checkout.js';
import { waitFor } from '../../harness/deadlines.js';
import { startTroupe, type TroupeProcess, troupeEntryPoint } from '../../harness/cluster/troupe-process.js';
import { ApiSession, createEditor } from './api-session.js';
import { objectSample } from './samples.js';
import { EDIT_ROLE, type Rule, SITES_TEAM, TEAM } from './writable-fields.js';

export const HEAP_MIB = 768;
const CORE = `/api/v1/namespaces/${TEAM}`;
const APPS = `/apis/apps/v1/namespaces/${TEAM}`;
/** The process is idle when its main thread sleeps and has hardly run, this many times in a row. */
const IDLE_POLLS = 4;
const POLL_MS = 4;
const TICK_MS = 10;
/** Work that lasts longer is taken for endless. */
const ENDLESS_CPU_MS = 60_000;
const FIXTURES = ['x', 'x-0', 'default', 'editor', 'kube-root-ca.crt'];
const accepting = (kind: string) => ({ accept: `application/json;as=${kind};g=meta.k8s.io;v=v1` });

export class SharedCluster {
  troupe!: TroupeProcess;
  admin!: ApiSession;
  team!: ApiSession;
  /** `PATH NAME` for each neighbour that the receiver has seen. */
  readonly #received = new Set<string>();
  #logOffset = 0;

  async start(t: ExecutionContext): Promise<this> {
    const nodeFlags = readFileSync(`${ownRoot}/cli/node-flags`, 'utf8').trim().split(' ');
    const program = [...nodeFlags, `--max-old-space-size=${HEAP_MIB}`, troupeEntryPoint];
    this.troupe = await startTroupe(t, { nodes: 2, flags: ['--no-dashboard'], as: { program } });
    this.admin = new ApiSession(this.troupe.kubeconfig);
    const url = await this.#startReceiver(t);
    const create = (plural: string, kind: string, spec: object) =>
      this.#create(`/apis/troupe.dev/v1/${plural}`, 'x', { apiVersion: 'troupe.dev/v1', kind, spec });
    await create('alertreceivers', 'AlertReceiver', { type: 'Webhook', url: `${url}/alerts` });
    await create('logsinks', 'LogSink', { type: 'OTLP', url, sources: ['Containers', 'Events'] });
    await this.#create('/apis/resource.k8s.io/v1/deviceclasses', 'x', { spec: {} });
    await this.#create('/api/v1/namespaces', TEAM);
    await this.#create(`${CORE}/resourcequotas`, 'x', { spec: { hard: { pods: '30', persistentvolumeclaims: '30' } } });
    await this.#aggregateCustomResources();
    await create('sites', 'Site', {});
    await this.#createSitesNamespace();
    this.team = new ApiSession(this.troupe.kubeconfig, await createEditor(this.admin, TEAM, 'editor'));
    t.teardown(() => {
      this.admin.close();
      this.team.close();
    });
    return this;
  }

  /** Of all threads, including the garbage collector's. */
  cpuMs(): number {
    const stat = readFileSync(`/proc/${this.troupe.pid}/stat`, 'utf8');
    const [user, system] = stat.slice(stat.lastIndexOf(')')).split(' ').slice(12);
    return (Number(user) + Number(system)) * TICK_MS;
  }

  async idle(): Promise<void> {
    const read = (name: string) => readFileSync(`/proc/${this.troupe.pid}/${name}`, 'utf8');
    const endMs = this.cpuMs() + ENDLESS_CPU_MS;
    for (let quiet = 0, lastNs = 0; quiet < IDLE_POLLS; await pause(POLL_MS)) {
      const ranNs = Number.parseInt(read('schedstat'), 10);
      quiet = ranNs - lastNs < 500_000 && read('stat').includes(') S ') ? quiet + 1 : 0;
      lastNs = ranNs;
      if (this.cpuMs() > endMs) throw new Error('the server does not become idle');
    }
  }

  /** Reads the collections as tables, and the cluster's problems. Returns the errors. */
  async readBack(collections: Iterable<string>): Promise<string[]> {
    const tables = [...collections].map((path) => ({
      path: `${path}?includeObject=None`,
      headers: accepting('Table'),
    }));
    const calls = [...tables, { path: '/troupe/v1/problems' }];
    const replies = await Promise.all(calls.map((call) => this.admin.send({ method: 'GET', ...call })));
    return replies.filter(({ status }) => status !== 200).map(({ body }) => `a read got ${body.toString()}`);
  }

  /** Returns the programming errors that the server has logged since the last call. */
  takeLoggedErrors(): string[] {
    const log = this.troupe.log();
    const lines = log.slice(log.length < this.#logOffset ? 0 : this.#logOffset).split('\n');
    this.#logOffset = log.length;
    return lines
      .filter((line) => /(Type|Range|Syntax|Assertion)Error/.test(line))
      .slice(0, 1)
      .map((line) => line.slice(0, 900));
  }

  /** Deletes the inputs' objects and what controllers have created for them. */
  async clear(collections: Iterable<string>): Promise<void> {
    const query = `fieldSelector=${FIXTURES.map((name) => `metadata.name!=${name}`).join()}`;
    const headers = accepting('PartialObjectMetadataList');
    const derived = [`${APPS}/replicasets`, `${CORE}/pods`, `${CORE}/persistentvolumeclaims`, `${CORE}/events`];
    for (const collection of new Set([...collections, ...derived])) {
      const path = `${collection}?${query}&gracePeriodSeconds=0&propagationPolicy=Background`;
      const { status, body } = await this.admin.send({ method: 'DELETE', path, headers });
      if (status !== 200) throw new Error(`cannot delete ${collection}: ${body.toString()}`);
      const deleted: KubeObject[] = JSON.parse(body.toString()).items ?? [];
      const held = deleted.filter(({ metadata }) => metadata.finalizers);
      await Promise.all(
        held.map(({ metadata }) =>
          this.merge(`${collection}/${encodeURIComponent(metadata.name)}`, { metadata: { finalizers: null } }),
        ),
      );
    }
    await this.idle();
  }

  async merge(path: string, body: object): Promise<void> {
    await this.admin.send({ method: 'PATCH', path, body, headers: { 'content-type': 'application/merge-patch+json' } });
  }

  async restart(): Promise<void> {
    await this.troupe.crash();
    this.admin = new ApiSession(this.troupe.kubeconfig);
  }

  /** Resolves once a new namespace has a ready Deployment, and its alert and its logs have arrived. */
  async serveNeighbour(number: number): Promise<void> {
    const name = `neighbour-${number}`;
    const deployments = `/apis/apps/v1/namespaces/${name}/deployments`;
    await this.#create('/api/v1/namespaces', name);
    await this.#create(deployments, name, objectSample('deployments.apps'));
    const spec = { nodeSelector: { no: 'node' }, containers: [{ name: 'c', image: 'x' }] };
    await this.#create(`/api/v1/namespaces/${name}/pods`, name, { spec });
    const read = () => this.admin.json<KubeObject>('GET', `${deployments}/${name}`);
    await waitFor(async () => (await read())['status']?.readyReplicas === 1, `the Deployment of ${name}`);
    for (const path of ['/alerts', '/v1/logs'])
      await waitFor(() => this.#received.has(`${path} ${name}`), `${path} of ${name}`);
  }

  async #create(collection: string, name: string, rest?: object): Promise<void> {
    await this.admin.json('POST', collection, { metadata: { name }, ...rest });
  }

  async #createSitesNamespace(): Promise<void> {
    const metadata = { name: SITES_TEAM, labels: { 'troupe.dev/federated': 'sites' } };
    await this.admin.json('POST', '/api/v1/namespaces', { metadata });
    await this.#create(`/api/v1/namespaces/${SITES_TEAM}/configmaps`, 'x');
    await this.#create(`/apis/rbac.authorization.k8s.io/v1/namespaces/${SITES_TEAM}/rolebindings`, 'x', {
      roleRef: { kind: 'ClusterRole', name: 'edit' },
      subjects: [{ kind: 'Group', name: `system:serviceaccounts:${TEAM}` }],
    });
  }

  /** Adds the namespaced kinds that come with Troupe to `edit`. Allocations need a cluster-wide permission besides. */
  async #aggregateCustomResources(): Promise<void> {
    const specs = bundles
      .flatMap(({ names }) => names.map(({ spec }) => spec))
      .filter(({ scope, names }) => scope === 'Namespaced' && names.kind !== 'Allocation');
    const rules = specs.map(({ group, names }) => ({ apiGroups: [group], resources: [names.plural], verbs: ['*'] }));
    const metadata = { name: 'x', labels: { 'rbac.authorization.k8s.io/aggregate-to-edit': 'true' } };
    await this.admin.json('POST', '/apis/rbac.authorization.k8s.io/v1/clusterroles', { metadata, rules });
    const read = () => this.admin.json<{ rules?: Rule[] }>('GET', EDIT_ROLE);
    await waitFor(async () => (await read()).rules?.some(({ resources }) => resources.includes('httproutes')));
  }

  async #startReceiver(t: ExecutionContext): Promise<string> {
    const server = createServer((request, response) => {
      const record = (body: Buffer) => {
        const text = (request.headers['content-encoding'] === 'gzip' ? gunzipSync(body) : body).toString('latin1');
        for (const [name] of text.matchAll(/neighbour-\d/g)) this.#received.add(`${request.url} ${name}`);
        response.writeHead(200, { 'content-type': 'application/x-protobuf' }).end();
      };
      buffer(request).then(record, () => response.destroy());
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.teardown(() => server.close().closeAllConnections());
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }
}
