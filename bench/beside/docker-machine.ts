/** A build's Docker Engine in a network of its own, with a data folder and pods that outlive its servers. Needs root. */
import { spawnSync } from 'node:child_process';
import { rmSync, statSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { type OwnEngine, startTestEngine } from '../../tools/test-runner/test-engine.js';
import { dockerHostOf } from '../../node-agent/containers/docker-address.js';
import { putBusyboxImage } from '../../node-agent/containers/docker-local-image.js';
import { ownRoot } from '../../test/harness/checkout.js';
import { Subprocess } from '../harness/subprocess.js';
import { newDataDirectory } from '../harness/troupe-server.js';
import type { PodsRun } from '../load/running-pods.js';
import { CpuAccount } from './cpu-account.js';
import { treeOf } from './process-tree.js';
import { ReleasedServer } from './released-server.js';

const image = 'troupe-bench/sleep:1';
/** The first process of a container hears only signals for which it has asked. */
const command = 'CMD ["/bin/sh","-c","trap exit TERM; sleep 86400 & wait"]';

/** One life of a build's server. */
export interface DockerServer {
  readonly pid: number;
  /** Answers the ms until so many pods run. */
  runPods(count: number): Promise<number>;
  /** At once; its containers run on. */
  end(): Promise<void>;
}

export class DockerMachine {
  readonly serverCpu = new CpuAccount();
  readonly engineCpu = new CpuAccount();
  readonly #folder = newDataDirectory();
  #pods = 0;

  private constructor(
    private readonly root: string,
    private readonly own: OwnEngine,
    private readonly under: readonly string[],
  ) {
    this.engineCpu.add(treeOf(own.pid));
    process.prependOnceListener('exit', this.#purge); // The other build's folder goes at the exit, too.
  }

  static async start(root: string): Promise<DockerMachine> {
    if (root !== ownRoot) shareNode(root);
    const own = await startTestEngine();
    if (own.engine.kind === 'absent') throw new Error(own.engine.reason);
    const { docker } = own.engine;
    await putBusyboxImage(docker, image, { busybox: '/bin/busybox', files: {}, changes: [command] });
    return new DockerMachine(root, own, [...own.entering, 'env', `DOCKER_HOST=${dockerHostOf(docker)}`]);
  }

  get pods(): number {
    return this.#pods;
  }

  async startServer(): Promise<DockerServer> {
    const server = await ReleasedServer.start(this.root, { under: this.under, onDocker: this.#folder });
    this.serverCpu.add(treeOf(server.pid));
    const load = Subprocess.startUnder(this.own.entering, 'load/running-pods');
    const { pid, target } = server;
    const runPods = (to: number) => {
      const run: PodsRun = { target, image, from: this.#pods, to };
      this.#pods = to;
      return load.ask<number>(run);
    };
    return { pid, runPods, end: () => load.stop().then(() => server.leave()) };
  }

  async end(): Promise<void> {
    process.off('exit', this.#purge);
    this.#purge();
    await this.own.stop();
  }

  /** Pods have mounts and cgroups, which the end of their engine would leave. */
  readonly #purge = (): void => {
    const down = [path.join(this.root, 'cli', 'bootstrap.cjs'), 'down', '--purge', '--yes', '--data', this.#folder];
    const [program, ...line] = [...this.under, process.execPath, ...down];
    spawnSync(program!, line, { stdio: ['ignore', 'ignore', 'inherit'] });
    rmSync(this.#folder, { recursive: true, force: true });
    this.serverCpu.remove();
    this.engineCpu.remove();
  };
}

/** The pages of Node's file count in a PSS by how many processes have it: a copy of its own would cost the other build 30 MB more. */
function shareNode(root: string): void {
  const node = path.join(root, 'node_modules', 'troupe', 'bin', 'node');
  if (statSync(node, { throwIfNoEntry: false })?.size !== statSync(process.execPath).size) return;
  rmSync(node);
  symlinkSync(process.execPath, node);
}
