/**
 * An agent with real volumes and an ingress proxy, against a real node link on virtual time. Its pods use everything that
 * is refreshed by a timer. Containers, the CSI driver and privileged operations are simulated.
 */
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import type { ExecutionContext } from 'ava';
import { nodeDownSubject } from '../../../../bus/subjects.js';
import { policyFeed } from '../../../../networking/policies/policy-feed.js';
import { SimulatedRuntime } from '../../../../node-agent/containers/simulated-runtime.js';
import { LazyIngressProxy } from '../../../../node-agent/ingress-proxy/lazy-ingress-proxy.js';
import { MemoryAgentState } from '../../../../node-agent/node/agent-state.js';
import { NodeAgent } from '../../../../node-agent/node/node-agent.js';
import type { CsiDriver } from '../../../../node-agent/volumes/csi/csi-driver.js';
import { expandVolume, nodeCapabilities } from '../../../../node-agent/volumes/csi/csi-messages.js';
import { CsiVolumes } from '../../../../node-agent/volumes/csi/csi-volumes.js';
import { DiskVolumes } from '../../../../node-agent/volumes/disk-volumes.js';
import { silentLogger as logger } from '../../../../runtime/process/logger.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import type { Draft } from '../../../../runtime/writes/resource-client.js';
import { INGRESS_PROXY_CONTROLLER } from '../../../../schemas/kinds/networking/default-ingress-class.js';
import { SITE_LABEL } from '../../../../schemas/sites/site.js';
import { SeededRandom } from '../../../../simulator/world/seeded-random.js';
import { startLinkStage } from '../../actors/node-links/link-stage.js';
import { temporaryCache } from '../offline/open-cache.js';

const NODE = 'till';
const DRIVER = 'disks.example.com';
const metadata = (name: string) => ({ name, namespace: 'default' });
const size = { storage: '1Gi' };
const accessModes = ['ReadWriteOnce'];
const backend = { service: { name: 'web', port: { number: 80 } } };

const objects: readonly Draft[] = [
  { apiVersion: 'v1', kind: 'ConfigMap', metadata: metadata('settings'), data: { MODE: 'first' } },
  ...['login', 'driver', 'tls'].map((name) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: metadata(name),
    stringData: { key: 'first' },
  })),
  {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'CSIDriver',
    metadata: { name: DRIVER },
    spec: { attachRequired: false, requiresRepublish: true, tokenRequests: [{ audience: 'vault' }] },
  },
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: metadata('web'),
    spec: { type: 'LoadBalancer', selector: { app: 'web' }, ports: [{ port: 80 }] },
  },
  {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'IngressClass',
    metadata: { name: 'troupe' },
    spec: { controller: INGRESS_PROXY_CONTROLLER },
  },
  {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { ...metadata('web'), labels: { [SITE_LABEL]: 'shop' } },
    spec: { ingressClassName: 'troupe', tls: [{ hosts: ['web.example'], secretName: 'tls' }], defaultBackend: backend },
  },
  { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: metadata('deny'), spec: { podSelector: {} } },
];

const volumes = [
  { name: 'local', persistentVolumeClaim: { claimName: 'local' } },
  { name: 'csi', persistentVolumeClaim: { claimName: 'csi' } },
  { name: 'settings', configMap: { name: 'settings' } },
  { name: 'absent', configMap: { name: 'absent', optional: true } },
  { name: 'login', secret: { secretName: 'login' } },
  { name: 'labels', downwardAPI: { items: [{ path: 'labels', fieldRef: { fieldPath: 'metadata.labels' } }] } },
  { name: 'token', projected: { sources: [{ serviceAccountToken: { path: 'token', expirationSeconds: 3_600 } }] } },
];

export async function startSiteNode(t: ExecutionContext, { isInSite = true } = {}) {
  const stage = await startLinkStage({ nodes: [] });
  const { clock, bus } = stage;
  const client = stage.controlPlane.clientFor('test');
  const [config, feeds] = [temporaryCache(t, clock), temporaryCache(t, clock)];
  const directory = (name: string) => mkdirSync(path.join(config.dataDirectory, name), { recursive: true })!;
  const labels: Record<string, string> = isInSite ? { [SITE_LABEL]: 'shop' } : {};
  const range = { apiVersion: 'networking.k8s.io/v1', kind: 'ServiceCIDR', metadata: { name: 'kubernetes' } };
  await stage.controlPlane.ensure([{ ...range, spec: { cidrs: ['10.96.0.0/16'] } }]);
  await stage.controlPlane.ensure([{ apiVersion: 'v1', kind: 'Node', metadata: { name: NODE, labels } }, ...objects]);
  const csi = { driver: DRIVER, volumeHandle: 'disk-1', nodePublishSecretRef: metadata('driver') };
  for (const [name, source] of Object.entries({ local: { hostPath: { path: directory('local') } }, csi: { csi } })) {
    const spec = { accessModes, resources: { requests: size }, volumeName: name };
    const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: metadata(name), spec };
    const { uid } = (await client.create('persistentvolumeclaims', claim)).stored.object!.metadata;
    const patch = { status: { phase: 'Bound', capacity: size } };
    await client.patch('persistentvolumeclaims', `default/${name}`, { patchType: 'merge', patch, target: 'status' });
    const bound = { ...source, accessModes, capacity: size, claimRef: { ...metadata(name), uid } };
    await client.create('persistentvolumes', {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name },
      spec: bound,
    });
  }

  /** The method of each request, and the kind of each message to the agent. */
  const messages: string[] = [];
  const link = { dropsMessages: false };
  const [ask, publish] = [bus.ask.bind(bus), bus.publish.bind(bus)];
  bus.ask = (subject, message, options) => {
    if (subject.split('.')[1] === NODE) messages.push(message.method);
    return ask(subject, message, options);
  };
  bus.publish = (subject, message) => {
    if (subject.split('.')[1] === NODE) messages.push(Object.keys(message as object).join());
    if (!link.dropsMessages || subject !== nodeDownSubject(NODE)) publish(subject, message);
  };

  const driverCalls = { expanded: [] as unknown[], published: [] as { secrets?: object }[] };
  const call = async (method: unknown, request: { secrets?: object; range?: object }) =>
    void (method === expandVolume ? driverCalls.expanded.push(request.range) : driverCalls.published.push(request));
  const driver = { can: new Set([nodeCapabilities.expand]), call } as unknown as CsiDriver;
  const asRoot = async () => {};
  const plugins = {
    volumes: new CsiVolumes({ root: directory('kubelet'), driver: () => driver, asRoot, clock, bootId: 'boot' }),
    onHostPathMount: async () => {},
    releasePod: async () => {},
  };
  const allocatable = () => ({ cpuMillis: 1_000, memoryBytes: 2 ** 30 });
  const disk = new DiskVolumes({ root: directory('pods'), clock, allocatable, asRoot, plugins });
  // Virtual time must not pass while the volumes wait for the disk.
  const pending = new Set<Promise<unknown>>();
  const track = <T>(work: Promise<T>): Promise<T> => {
    pending.add(work);
    return work.finally(() => pending.delete(work));
  };
  const [prepare, refresh, writeFile] = [disk.prepare.bind(disk), disk.refresh.bind(disk), disk.writeFile.bind(disk)];
  disk.prepare = (...args) => track(prepare(...args));
  disk.refresh = (...args) => track(refresh(...args));
  disk.writeFile = (...args) => track(writeFile(...args));
  const pass = async (seconds: number) => {
    for (let i = 0; i < seconds; i++) {
      await clock.advance(1_000);
      while (pending.size > 0) await Promise.allSettled(pending);
    }
  };

  const random = new SeededRandom(1);
  const refuse = () => Promise.reject(new Error(`connection from port ${random.next()} refused`));
  const agent = new NodeAgent({
    nodeName: NODE,
    bus,
    clock,
    random,
    logger,
    turn: new SystemTurn(),
    volumes: disk,
    runtime: new SimulatedRuntime({ clock, random }),
    transport: { http: refuse, tcp: refuse, grpc: refuse },
    dataStore: new MemoryAgentState(),
    configCache: await config.open(),
    feedCache: await feeds.open(),
    options: { serviceLinks: true },
  });
  agent.feeds.subscribe(policyFeed);
  await import('../../../../node-agent/ingress-proxy/ingress-proxy-reconciler.js');
  const proxy = new LazyIngressProxy(
    {
      node: NODE,
      clock,
      logger,
      directory: directory('proxy'),
      addresses: [],
      reachedAt: [],
      executable: async () => ({ reason: 'HAProxy is not installed' }),
      requestLog: { file: '', open: refuse },
      makeCertificate: refuse,
    },
    false,
  );
  proxy.follow(agent);
  t.teardown(() => Promise.all([proxy.stop(), agent.stop()]));
  void agent.start();
  await pass(15);
  const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
  const container = { name: 'c', image: 'app:1', volumeMounts, readinessProbe: { tcpSocket: { port: 80 } } };
  await stage.createPod('web', NODE, { automountServiceAccountToken: false, volumes, containers: [container] });
  await pass(300);
  const takeCounts = () =>
    Object.fromEntries([...Map.groupBy(messages.splice(0), String)].map(([name, { length }]) => [name, length]));
  return { stage, client, agent, link, driverCalls, pass, takeCounts };
}
