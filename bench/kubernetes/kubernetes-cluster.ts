/**
 * Runs the upstream Kubernetes control plane on 127.0.0.1 from binaries on the PATH, with stand-in kubelets and a
 * temporary data directory.
 */
import { rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { onPath } from '../../server/dependencies/inspect-dependency.js';
import { waitFor } from '../../test/harness/deadlines.js';
import type { Component, ComponentFlags } from '../../test/harness/programs/kubernetes/control-plane.js';
import { LoopbackHost } from '../../test/harness/programs/kubernetes/loopback-host.js';
import { makeCertificates } from '../harness/certificate.js';
import { Subprocess } from '../harness/subprocess.js';
import type { Target } from '../harness/target.js';
import { newDataDirectory } from '../harness/troupe-server.js';
import { H2Connection } from '../load/h2-connection.js';
import { answerOf } from '../load/request.js';
import { ENVTEST_FLAGS, THROUGHPUT_FLAGS } from './kubernetes-flags.js';
import type { KubeletsRun } from './stand-in-kubelets.js';

const COMPONENTS = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;
/** envtest's own interval. */
const LOOK_MS = 100;

/** Returns the required binaries that are not on the PATH. */
export const missingBinaries = (wanted: readonly Component[] = COMPONENTS): readonly string[] =>
  wanted.filter((name) => !onPath(name));

export class KubernetesCluster {
  #kubelets: Subprocess | undefined;

  private constructor(
    private readonly host: LoopbackHost,
    readonly target: Target,
  ) {}

  /**
   * Resolves once the scheduler has placed a pod, which shows that it knows the nodes. If a component exits first,
   * rejects with the tail of its log.
   */
  static start(nodes: number): Promise<KubernetesCluster> {
    return KubernetesCluster.#create(THROUGHPUT_FLAGS, (cluster) => cluster.#startKubelets(nodes));
  }

  /** Runs only etcd and kube-apiserver, and waits for what envtest waits for. */
  static startAsEnvtest(): Promise<KubernetesCluster> {
    return KubernetesCluster.#create(ENVTEST_FLAGS, (cluster) => cluster.#untilThereIs('/api/v1/namespaces/default'));
  }

  static async #create(
    flags: ComponentFlags,
    finish: (cluster: KubernetesCluster) => Promise<void>,
  ): Promise<KubernetesCluster> {
    const folder = newDataDirectory();
    const { server, client } = makeCertificates('system:masters');
    const files = { 'ca.crt': server.ca, 'apiserver.crt': server.cert + server.ca, 'apiserver.key': server.key };
    for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text, { mode: 0o600 });
    const host = await LoopbackHost.start(process.env['PATH'] ?? '', folder, flags);
    const cluster = new KubernetesCluster(host, { host: host.address, port: host.ports.api, ...client });
    try {
      await finish(cluster);
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  async readVersion(): Promise<string> {
    const connection = await H2Connection.open(this.target);
    const answer = await answerOf(connection, '/version').finally(() => connection.close());
    return (answer as { gitVersion: string }).gitVersion;
  }

  /** Excludes the stand-in kubelets. */
  get pids(): readonly number[] {
    return this.host.pids;
  }

  async #startKubelets(nodes: number): Promise<void> {
    await this.#untilThereIs('/api/v1/namespaces/default/serviceaccounts/default');
    this.#kubelets = Subprocess.start('kubernetes/stand-in-kubelets');
    const run: KubeletsRun = { target: this.target, nodes };
    await this.#kubelets.ask(run);
  }

  #untilThereIs(object: string): Promise<void> {
    const isThere = (): Promise<boolean> => {
      this.host.assertRunning();
      return exists(this.target, object);
    };
    return waitFor(isThere, object, { everyMs: LOOK_MS });
  }

  async stop(): Promise<void> {
    await this.#kubelets?.stop();
    await this.host.stop();
    rmSync(this.host.directory, { recursive: true, force: true });
  }
}

async function exists(target: Target, object: string): Promise<boolean> {
  const connection = await H2Connection.open(target).catch(() => undefined);
  if (!connection) return false;
  const answer = await answerOf(connection, object).catch(() => undefined);
  connection.close();
  return answer !== undefined;
}
