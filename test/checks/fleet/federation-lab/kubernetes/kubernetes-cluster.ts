/** A single-node cluster of Kubernetes' own programs, whose kubelet runs containers in a containerd of its own. */
import { randomUUID } from 'node:crypto';
import { createWriteStream, existsSync, globSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { BusyboxImageOptions } from '../../../../../node-agent/containers/docker/local-image.js';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import type { LabNetwork } from '../../../../../tools/lab/lab-network.js';
import { until, waitFor } from '../../../../harness/deadlines.js';
import { type ControlPlaneHost, startControlPlane } from '../../../../harness/programs/kubernetes/control-plane.js';
import { type KubernetesParts } from '../../../../harness/programs/kubernetes/programs.js';
import { API_PORT, type ClusterPlan, LabCluster } from '../lab-cluster.js';
import {
  CONTAINERD_FLAGS,
  CONTROL_PLANE_FLAGS,
  DIRECTORY,
  filesOf,
  KUBE_PROXY_FLAGS,
  kubeletFlags,
  type NodeSettings,
  PAUSE_IMAGE,
  prepareMachine,
  RUNTIME_SOCKET,
} from './configuration.js';
import { buildTroupeImage } from './troupe-image.js';

const CTR = `ctr --address ${RUNTIME_SOCKET} --namespace k8s.io`;
const START_MS = 60_000;

export class KubernetesCluster extends LabCluster {
  readonly kind = 'kubernetes';
  readonly #settings: NodeSettings;
  readonly #imported = new Set<string>();
  #troupeImage: Promise<string> | undefined;

  constructor(
    plan: ClusterPlan,
    machine: LabMachine,
    network: LabNetwork,
    private readonly parts: KubernetesParts,
  ) {
    super(plan, machine, network);
    const cgroup = `/${path.basename(path.dirname(machine.directory))}-${machine.plan.name}`; // machine.sh removes it.
    this.#settings = { address: this.address, podCidr: plan.podCidr, cniPlugins: parts.cniPlugins, cgroup };
  }

  async start(): Promise<void> {
    if (!existsSync(this.kubeconfig)) this.#writeFiles();
    await this.shell(prepareMachine(this.#settings));
    await this.#spawn('containerd', CONTAINERD_FLAGS);
    const images = Promise.all([
      this.addImage(PAUSE_IMAGE, { changes: ['CMD ["sleep", "infinity"]'] }),
      this.addTroupeImage(),
    ]);
    await Promise.all([images, this.#startNode()]);
  }

  override async addImage(tag: string, options?: BusyboxImageOptions): Promise<string> {
    const id = await super.addImage(tag, options);
    if (this.#imported.has(id)) return id;
    this.#imported.add(id);
    const file = path.join(this.machine.directory, `${randomUUID()}.tar`);
    await pipeline(await this.docker.getImage(tag).get(), createWriteStream(file));
    await this.#import(file);
    return id;
  }

  /** Builds Troupe's image from this checkout, once, and returns its name. */
  addTroupeImage(): Promise<string> {
    this.#troupeImage ??= this.parts.progress.step("Building Troupe's image", async () => {
      const { name, file } = await buildTroupeImage(path.join(this.machine.directory, 'image'));
      await this.#import(file);
      return name;
    });
    return this.#troupeImage;
  }

  async countContainers(namespace: string, name: string): Promise<number> {
    const filter = `labels."io.kubernetes.pod.namespace"==${namespace},labels."io.kubernetes.container.name"==${name}`;
    const ids = (await this.shell(`${CTR} containers list --quiet '${filter}'`)).split('\n');
    const tasks = (await this.shell(`${CTR} tasks list`)).matchAll(/^(\w+) +\d+ +RUNNING/gm);
    return [...tasks].filter(([, id]) => ids.includes(id!)).length;
  }

  logFiles(): readonly string[] {
    return globSync([`${DIRECTORY}/*.log`, '/var/lib/log/pods/*/agent/*.log'].map((name) => this.machine.fileIn(name)));
  }

  #writeFiles(): void {
    mkdirSync(this.machine.fileIn(DIRECTORY));
    for (const [name, content] of Object.entries(filesOf(this.#settings)))
      writeFileSync(this.machine.fileIn(`${DIRECTORY}/${name}`), content);
  }

  #spawn(name: string, flags: string): Promise<string> {
    return this.shell(
      `cd ${DIRECTORY}; PATH='${this.parts.path}':$PATH; ${name} ${flags} < /dev/null >> ${name}.log 2>&1 &`,
    );
  }

  async #startNode(): Promise<void> {
    const host: ControlPlaneHost = {
      directory: this.machine.fileIn(DIRECTORY),
      address: this.address,
      ports: { api: API_PORT, etcd: 2379, peer: 2380 },
      run: (component, flags) => this.#spawn(component, flags.join(' ')),
      isApiHealthy: async () => (await this.kubectl.run('get --raw /readyz')).stdout === 'ok',
    };
    await startControlPlane(host, CONTROL_PLANE_FLAGS, this.name);
    await this.#spawn('kubelet', kubeletFlags(this.#settings));
    await this.#spawn('kube-proxy', KUBE_PROXY_FLAGS);
    // The controller manager removes the taint of a new node when that node is ready.
    await this.#waitUntilPrinted('get nodes -o jsonpath={..metadata.name}{..taints}', this.machine.plan.name);
  }

  async #waitUntilPrinted(line: string, expected: string): Promise<void> {
    await until(
      () => this.kubectl.run(line),
      ({ stdout }) => stdout === expected,
      START_MS,
    );
  }

  /** ctr waits only ten seconds for containerd to start. */
  async #import(file: string): Promise<void> {
    await waitFor(() => existsSync(`/proc/${this.machine.pid}/root${RUNTIME_SOCKET}`), 'containerd');
    await this.shell(`${CTR} images import - < '${file}'; rm '${file}'`);
  }
}
