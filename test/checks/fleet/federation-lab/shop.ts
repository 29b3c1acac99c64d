/** The members and the application that most parts use: a web server that answers with its version and settings. */
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { type KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { until } from '../../../harness/deadlines.js';
import type { Federation } from './federation.js';
import type { ClusterPlan, LabCluster } from './lab-cluster.js';

/** They all have the same pod range, as clusters that were set up independently often do. */
export const MEMBERS: readonly ClusterPlan[] = [
  { name: 'eu', kind: 'troupe', podCidr: '10.200.0.0/22', labels: { region: 'eu', ring: 'main' } },
  { name: 'us', kind: 'troupe', podCidr: '10.200.0.0/22', labels: { region: 'us', ring: 'late' } },
  { name: 'asia', kind: 'kubernetes', podCidr: '10.200.0.0/22', labels: { region: 'asia', ring: 'canary' } },
];

const SERVE = `mkdir -p /www; echo $(cat /version) $CURRENCY $(hostname) > /www/index.html
  echo "serving as $(hostname)"; trap exit TERM; httpd -f -p 80 -h /www & wait`;

let nextNodePort = 30_100;

/** Ordinary manifests, which say nothing about federation. */
function manifestsOf(replicas: number, nodePort: number): object[] {
  const labels = { app: 'web' };
  const container = {
    name: 'web',
    image: 'shop:1',
    command: ['sh', '-c', SERVE],
    envFrom: [{ configMapRef: { name: 'settings' } }],
    resources: { requests: { cpu: '10m' } },
    readinessProbe: {
      httpGet: { port: 80, path: '/ready' },
      periodSeconds: 1,
      timeoutSeconds: 10,
      failureThreshold: 10,
    },
  };
  const template = { metadata: { labels }, spec: { containers: [container] } };
  const ports = [{ port: 80, nodePort }];
  return [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings' }, data: { CURRENCY: 'USD' } },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'web' },
      spec: { type: 'NodePort', selector: labels, ports },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'web' },
      spec: { replicas, selector: { matchLabels: labels }, template },
    },
  ];
}

export class Shop {
  /** For the application's namespace at the hub. */
  readonly kubectl: KubectlSession;
  readonly #nodePort = nextNodePort++;

  /** Creates a federated namespace with a Placement and the application, and waits for its rollout. */
  static async deploy(federation: Federation, namespace: string, placement: object, replicas: number): Promise<Shop> {
    const shop = new Shop(federation, namespace);
    await shop.addVersion(1);
    const labels = { 'troupe.dev/federated': 'true' };
    await shop.kubectl.apply(
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels } },
      { apiVersion: 'troupe.dev/v1', kind: 'Placement', metadata: { name: 'default' }, spec: placement },
      ...manifestsOf(replicas, shop.#nodePort),
    );
    await shop.rolledOut();
    return shop;
  }

  private constructor(
    private readonly federation: Federation,
    readonly namespace: string,
  ) {
    this.kubectl = federation.hub.kubectl.in(namespace);
  }

  /** Gives all members the image `shop:VERSION`. Its pods are ready while they have the file /www/ready. */
  async addVersion(version: number, { isReady = true } = {}): Promise<void> {
    const files = { '/version': { content: `v${version}` }, ...(isReady && { '/www/ready': { content: '' } }) };
    await Promise.all(this.federation.members.map((member) => member.addImage(`shop:${version}`, { files })));
  }

  async rolledOut(): Promise<void> {
    await this.kubectl.ok('rollout status deployment/web --timeout=60s');
  }

  /** Returns the number of running containers in each cluster, by its name. */
  async countContainers(clusters = this.federation.members): Promise<Record<string, number>> {
    const count = async (cluster: LabCluster) => [cluster.name, await cluster.countContainers(this.namespace, 'web')];
    return Object.fromEntries(await Promise.all(clusters.map(count)));
  }

  /** Waits until the named members run exactly these numbers of containers. */
  async runs(expected: Readonly<Record<string, number>>): Promise<void> {
    const members = this.federation.members.filter(({ name }) => name in expected);
    await until(
      () => this.countContainers(members),
      (counts) => isDeepStrictEqual(counts, expected),
      60_000,
    );
  }

  /** Requests the page from a member's node port, 40 times. Returns the distinct answers, with `failed` for an error. */
  async request(member: LabCluster): Promise<string[]> {
    const one = `timeout 10 busybox wget -Y off -qO- http://${member.address}:${this.#nodePort} || { echo failed; break; }`;
    const answers = await this.federation.shell(`for _ in $(seq 40); do ${one}; done`);
    return [...new Set(answers.trim().split('\n'))];
  }

  /** Waits until that many pods of a member answer, all with `page`, such as `v1 USD`. Returns their names. */
  async serves(member: LabCluster, page: string, pods: number): Promise<string[]> {
    const isExpected = (answers: string[]) =>
      answers.length === pods && answers.every((answer) => answer.startsWith(`${page} web-`));
    const answers = await until(() => this.request(member), isExpected).catch((error: Error) =>
      assert.fail(`${member.name} should serve "${page}" from ${pods} pods, but is ${error.message}`),
    );
    return answers.map((answer) => answer.slice(page.length + 1)).sort();
  }

  /** Like `serves` with one pod, for all members. Returns the pods' names in the order of the members. */
  async servesEverywhere(page: string): Promise<string[]> {
    return (await Promise.all(this.federation.members.map((member) => this.serves(member, page, 1)))).flat();
  }

  explain(...words: readonly string[]): Promise<string> {
    return this.federation.hub.troupe('explain-placement', ...words, '-n', this.namespace);
  }

  /** Deletes the namespace at the hub, and checks that the containers stop in all members. */
  async remove(): Promise<void> {
    await this.kubectl.ok(`delete namespace ${this.namespace} --wait=false`);
    await this.runs(Object.fromEntries(this.federation.members.map(({ name }) => [name, 0])));
  }
}
