/** Real traffic to exported Services between members with the same pod range, also while the hub has no power. */
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { type KubectlSession } from '../../../../harness/cluster/kubectl-session.js';
import { until } from '../../../../harness/deadlines.js';
import type { Federation, Part } from '../federation.js';
import { API_PORT, type LabCluster } from '../lab-cluster.js';
import { networkTools } from '../mcs/network-tools.js';
import { MEMBERS } from '../shop.js';

const NAMESPACE = 'services';
const IMAGE = 'network-tools:1';
const NAME = `echo.${NAMESPACE}.svc.clusterset.local`;
const WAIT_MS = 60_000;

/** Port 80 answers with the cluster's name over TCP and UDP, and port 81 with the digest of what it has received. */
const SERVE = `trap exit TERM
  socat TCP-LISTEN:8080,fork,reuseaddr SYSTEM:'cat /cluster' &
  socat UDP-RECVFROM:8080,fork SYSTEM:'cat >/dev/null; cat /cluster' &
  socat -t 30 TCP-LISTEN:8081,fork,reuseaddr EXEC:sha1sum & wait`;

/** Troupe must open all else that it needs. */
const FIREWALL = `for match in '-i lo' '-m conntrack --ctstate ESTABLISHED,RELATED' '-p tcp --dport ${API_PORT}'; do
    iptables -A INPUT $match -j ACCEPT
  done
  iptables -P INPUT DROP`;

const ports = [
  { name: 'name', port: 80, targetPort: 8080 },
  { name: 'datagrams', port: 80, targetPort: 8080, protocol: 'UDP' },
  { name: 'digest', port: 81, targetPort: 8081 },
];

const serviceExport = (name: string) => ({
  apiVersion: 'multicluster.x-k8s.io/v1beta1',
  kind: 'ServiceExport',
  metadata: { name },
});

function application(): object[] {
  const labels = { app: 'echo' };
  const template = {
    metadata: { labels },
    spec: { containers: [{ name: 'echo', image: IMAGE, command: ['sh', '-c', SERVE] }] },
  };
  return [
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'echo' },
      spec: { replicas: 1, selector: { matchLabels: labels }, template },
    },
    { apiVersion: 'v1', kind: 'Service', metadata: { name: 'echo' }, spec: { selector: labels, ports } },
    serviceExport('echo'),
  ];
}

class Client {
  readonly kubectl: KubectlSession;
  #host = NAME;

  constructor(readonly cluster: LabCluster) {
    this.kubectl = cluster.kubectl.in(NAMESPACE);
  }

  async start(): Promise<void> {
    await this.kubectl.ok('wait serviceimport/echo --for create --timeout=60s');
    await this.kubectl.ok('wait serviceimport/echo --for condition=Reachable --timeout=60s');
    await this.kubectl.ok(['run', 'client', '--image', IMAGE, '--', 'sh', '-c', 'trap exit TERM; sleep 9999 & wait']);
    await this.kubectl.ok('wait pod/client --for condition=Ready --timeout=60s');
    // The lab's Kubernetes cluster has no DNS server.
    if (this.cluster.kind === 'kubernetes') this.#host = (await this.kubectl.get('serviceimport/echo')).spec.ips[0];
  }

  async run(script: string): Promise<string> {
    return (
      await this.kubectl.run(['exec', 'client', '--', 'sh', '-c', `HOST=${this.#host}; ${script}`])
    ).stdout.trim();
  }

  /** Waits until 24 connections in a row succeed, and reach exactly these clusters. */
  async reaches(...clusters: string[]): Promise<void> {
    const script = 'for _ in $(seq 24); do nc -d -w 5 $HOST 80 | grep . || { echo failed; break; }; done | sort -u';
    await until(
      async () => (await this.run(script)).split('\n'),
      (answers) => isDeepStrictEqual(answers, clusters.toSorted()),
      WAIT_MS,
    );
  }
}

/** `client` has no endpoint of its own. */
async function checkProtocols(client: Client): Promise<void> {
  await until(
    () => client.run('echo | socat -t 2 - UDP:$HOST:80'),
    (answer) => /^(eu|us|asia)$/.test(answer),
  );
  const upload = 'head -c 20000000 /dev/urandom >/tmp/data; sha1sum </tmp/data; nc -N $HOST 81 </tmp/data';
  const [sent, received] = (await client.run(upload)).split('\n');
  assert.equal(received, sent, 'the server answers after the client has finished sending');
}

/** The workstation is on the members' network, but is not one of their nodes. */
async function checkStrangers(federation: Federation, { kubectl, cluster }: Client): Promise<void> {
  const { items } = await kubectl.get('endpointslices -l multicluster.kubernetes.io/source-cluster=eu');
  const { port } = items[0].ports.find(({ name }: { name: string }) => name === 'name');
  const request = (host: string, number: number) =>
    `timeout 20 busybox nc ${host} ${number} -e sh -c 'cat >&2' 2>&1 || true`;
  const [ip] = (await kubectl.get('serviceimport/echo')).spec.ips;
  assert.match(await cluster.shell(request(ip, 80)), /^(eu|asia)$/m, 'a node may connect');
  assert.doesNotMatch(
    await federation.shell(request(cluster.address, port)),
    /^(eu|asia)$/m,
    'another machine may not',
  );
}

async function checkHeadless(exporter: Client, importer: Client): Promise<void> {
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'pods' },
    spec: { clusterIP: 'None', selector: { run: 'client' } },
  };
  // Single nodes publish no pod range, so only equal addresses reveal the overlap.
  const { podIP } = (await importer.kubectl.get('pod/client')).status;
  const slice = {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: 'pods', labels: { 'kubernetes.io/service-name': 'pods' } },
    addressType: 'IPv4',
    endpoints: [{ addresses: [podIP] }],
  };
  await exporter.kubectl.apply(service, slice, serviceExport('pods'));
  await importer.kubectl.ok('wait serviceimport/pods --for create');
  await importer.kubectl.ok(
    'wait serviceimport/pods --for jsonpath={.status.conditions[?(@.type=="Reachable")].reason}=PodRangesOverlap',
  );
  assert.match(await importer.run(`nslookup pods.${NAMESPACE}.svc.clusterset.local.`), /NXDOMAIN/);
}

export const part: Part = {
  members: MEMBERS,
  async run(federation) {
    const { hub, members, progress } = federation;
    const tools = await networkTools(progress);
    const addImage = (member: LabCluster) =>
      member.addImage(IMAGE, { ...tools, files: { ...tools.files, '/cluster': { content: `${member.name}\n` } } });
    await Promise.all(members.map(addImage));
    const clients = members.map((member) => new Client(member));
    const [eu, us, asia] = clients as [Client, Client, Client];
    await Promise.all([eu, us].map(({ cluster }) => cluster.shell(FIREWALL)));

    await progress.step('Exporting from eu and asia through the hub, and importing in us', async () => {
      const clusters = { matchExpressions: [{ key: 'region', operator: 'In', values: ['eu', 'asia'] }] };
      await hub.kubectl.in(NAMESPACE).apply(
        {
          apiVersion: 'v1',
          kind: 'Namespace',
          metadata: { name: NAMESPACE, labels: { 'troupe.dev/federated': 'true' } },
        },
        { apiVersion: 'troupe.dev/v1', kind: 'Placement', metadata: { name: 'default' }, spec: { clusters } },
        ...application(),
      );
      await hub.kubectl.in(NAMESPACE).ok('wait serviceexport/echo --for condition=Ready --timeout=60s');
      assert.equal((await us.kubectl.get('serviceimports -A')).items.length, 0, 'us does not have the namespace');
      await us.kubectl.ok(`create namespace ${NAMESPACE}`);
      await Promise.all(clients.map((client) => client.start()));
      for (const client of clients) await client.reaches('eu', 'asia');
    });
    await progress.step('UDP, a half-closed upload, and strangers', async () => {
      await checkProtocols(us);
      await checkStrangers(federation, us);
    });
    await progress.step('A headless Service with overlapping addresses', () => checkHeadless(eu, us));

    await hub.powerOff();
    await progress.step('Without the hub: losing a member, and restarting it', async () => {
      await us.reaches('eu', 'asia');
      await eu.cluster.powerOff();
      await Promise.all([us.reaches('asia'), asia.reaches('asia')]);
      await federation.powerOn(eu.cluster);
      await Promise.all([us.reaches('eu', 'asia'), eu.reaches('eu', 'asia')]);
    });

    await progress.step('Restarting the hub, leaving and joining again', async () => {
      await federation.powerOn(hub);
      await us.cluster.troupe('federation', 'leave');
      await us.kubectl.ok('wait serviceimport/echo service/echo-clusterset --for delete');
      await federation.join(us.cluster);
      await us.reaches('eu', 'asia');
    });
    await progress.step('Deleting the export', async () => {
      await hub.kubectl.in(NAMESPACE).ok('delete serviceexport/echo');
      for (const { kubectl } of clients)
        await kubectl.ok('wait serviceimport/echo service/echo-clusterset --for delete --timeout=60s');
      await us.reaches('failed');
    });
    await us.cluster.shell('iptables -P INPUT ACCEPT');
    await Promise.all([hub, us.cluster].map(({ kubectl }) => kubectl.ok(`delete namespace ${NAMESPACE} --wait=false`)));
  },
};
