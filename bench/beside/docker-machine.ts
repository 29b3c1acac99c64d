/**
 * A Docker Engine for one build, in its own network namespace, with a data directory and pods that survive server
 * restarts. Requires root.
 */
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
/** PID 1 of a container receives only the signals that it has a handler for. */
const command = 'CMD ["/bin/sh","-c","trap exit TERM; sleep 86400 & wait"]';

/** One run of a build's server. */
export interface DockerServer {
  readonly pid: number;
  /** Returns the milliseconds until `count` pods are running. */
  runPods(count: number): Promise<number>;
  /** Stops the server immediately. Its containers keep running. */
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
    // Runs first: the other build's directory is also removed on exit.
    process.prependOnceListener('exit', this.#purge);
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

  /** Removes the pods' mounts and cgroups, which stopping the engine would leave behind. */
  readonly #purge = (): void => {
    const down = [path.join(this.root, 'cli', 'bootstrap.cjs'), 'down', '--purge', '--yes', '--data', this.#folder];
    const [program, ...line] = [...this.under, process.execPath, ...down];
    spawnSync(program!, line, { stdio: ['ignore', 'ignore', 'inherit'] });
    rmSync(this.#folder, { recursive: true, force: true });
    this.serverCpu.remove();
    this.engineCpu.remove();
  };
}

/**
 * Makes the other build use this Node.js executable. PSS divides file pages among the processes that map them, so a
 * separate copy would add 30 MB to that build.
 */
function shareNode(root: string): void {
  const node = path.join(root, 'node_modules', 'troupe', 'bin', 'node');
  if (statSync(node, { throwIfNoEntry: false })?.size !== statSync(process.execPath).size) return;
  rmSync(node);
  symlinkSync(process.execPath, node);
}
