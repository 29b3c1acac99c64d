/**
 * One machine of the lab, which machine.sh creates and supervises. This file controls its processes and power, and
 * reads its output.
 */
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { DockerAddress } from '../../node-agent/containers/docker-address.js';
import { isReadyNotification } from '../../server/process/readiness.js';
import { address6Of, balancerAddresses, controlPlaneAddress, machineAddress, routerAddress } from './addresses.js';
import { CLOUD_MTU, type CloudSubnet, cloudSubnet } from './cloud-network.js';
import type { LabNetwork } from './lab-network.js';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const script = path.join(root, 'tools', 'lab', 'machine.sh');
/** The name prefix of each lab's directory. */
export const labDirectoryPrefix = 'troupe-lab-';
const startDeadlineMs = 360_000;
const pollIntervalMs = 100;

export interface MachinePlan {
  readonly name: string;
  readonly address: string;
  /** Set on a cloud's network. Otherwise the machine is on the bridge `lab`. */
  readonly subnet?: CloudSubnet | undefined;
  /** The function in machine.sh that starts the machine's processes. */
  readonly startFunction: 'run_control_plane' | 'run_node' | 'run_bare';
  /** Environment variables for those processes. */
  readonly settings: Readonly<Record<string, string>>;
}

export interface ControlPlaneOptions {
  /** Paths of the executables. */
  readonly nats: string;
  readonly redis: string;
  readonly apiPort: number;
  /** In the format of `troupe gateway --service-cidr`. */
  readonly serviceCidr?: string | undefined;
}

export function controlPlanePlan(options: ControlPlaneOptions): MachinePlan {
  return {
    name: 'control-plane',
    address: controlPlaneAddress,
    startFunction: 'run_control_plane',
    settings: {
      LAB_NATS: options.nats,
      LAB_REDIS: options.redis,
      LAB_API_PORT: String(options.apiPort),
      LAB_BALANCERS: balancerAddresses,
      ...(options.serviceCidr !== undefined && { LAB_SERVICES: options.serviceCidr }),
    },
  };
}

export type LabRuntime = 'docker' | 'containerd';

export interface WorkerOptions {
  /** In the format of `troupe node --dns-upstream`. */
  readonly dnsUpstream?: string;
  readonly kubeletPort?: number;
  /** The address in the machine's /etc/resolv.conf, which is otherwise the host's. */
  readonly resolver?: string;
  /** Directories whose changes the host does not see, for pods that write to host paths or mount below them. */
  readonly privateDirectories?: readonly string[];
  /** A directory of unpacked Debian packages, whose /usr is a read-only overlay on the machine's. */
  readonly newerRoot?: string | undefined;
}

/** `number` starts at 1. */
export function workerPlan(number: number, options: WorkerOptions = {}, runtime: LabRuntime = 'docker'): MachinePlan {
  return {
    name: `machine-${number}`,
    address: machineAddress(number),
    startFunction: 'run_node',
    settings: {
      LAB_DNS_UPSTREAM: options.dnsUpstream ?? '',
      LAB_KUBELET_PORT: String(options.kubeletPort ?? ''),
      LAB_RESOLVER: options.resolver ?? '',
      LAB_PRIVATE: options.privateDirectories?.join(' ') ?? '',
      LAB_NEWER_ROOT: options.newerRoot ?? '',
      LAB_RUNTIME: runtime,
    },
  };
}

export interface BareMachine {
  readonly hasEngine: boolean;
  /** Puts each machine in a routed subnet of its own (cloud-network.ts), instead of all on one Ethernet. */
  readonly isCloud?: boolean;
  /** Additional PATH directories, for executables that are not installed on the host. */
  readonly executableDirectories?: readonly string[];
  /** Environment variables for all processes on the machine. */
  readonly environment?: Readonly<Record<string, string>>;
}

/** A machine that runs nothing but, optionally, a Docker Engine. `number` starts at 1. */
export function barePlan(
  number: number,
  { hasEngine, isCloud, executableDirectories = [], environment }: BareMachine,
): MachinePlan {
  const name = `m${number}`;
  const subnet = isCloud ? cloudSubnet(number) : undefined;
  return {
    name,
    address: subnet?.address ?? machineAddress(number),
    subnet,
    startFunction: 'run_bare',
    settings: {
      ...environment,
      LAB_ENGINE: hasEngine ? 'yes' : 'no',
      PATH: [process.env['PATH'] ?? '', ...executableDirectories].join(':'),
    },
  };
}

/**
 * Cleans up machines that were left behind because the host lost power or their supervising shells were killed. `labs`
 * is the parent of all lab directories.
 */
export function removeDeadMachines(labs: string): void {
  // Skip new directories, because a machine that is starting may not have locked its own yet.
  const theirs = ['-path', path.join(labs, `${labDirectoryPrefix}*`), '-type', 'd', '-mmin', '+1'];
  const remove = ['flock', '-n', '{}', 'env', 'LAB_FOLDER={}', 'sh', script, 'remove_traces'];
  spawnSync('find', [labs, '-mindepth', '2', '-maxdepth', '2', ...theirs, '-exec', ...remove, ';'], {
    stdio: 'ignore',
    env: { ...process.env, LAB_ROOT: root },
  });
}

/** The lab that a machine belongs to. */
export interface LabContext {
  readonly directory: string;
  readonly network: Pick<LabNetwork, 'pid'>;
}

export class LabMachine {
  readonly directory: string;
  readonly #supervisor: ChildProcess;
  readonly #exited: Promise<unknown>;
  #state: 'starting' | 'off' | { readonly pid: string } = 'starting';

  /** `onPowerChange` is called when the machine is powered off or on again. */
  constructor(
    readonly plan: MachinePlan,
    private readonly lab: LabContext,
    private readonly onPowerChange: (machine: LabMachine) => void,
  ) {
    this.directory = path.join(lab.directory, plan.name);
    mkdirSync(this.directory);
    this.#supervisor = spawn('sh', [script], {
      detached: true, // Ctrl-C must reach only the lab, which stops its components in order.
      stdio: ['pipe', 'pipe', 'inherit'],
      env: { ...process.env, ...this.#settings(lab) },
    });
    this.#supervisor.stdin!.on('error', () => {}); // The script may already have exited.
    this.#supervisor.stdout!.on('data', (bytes: Buffer) => this.#handleOutput(bytes.toString()));
    this.#exited = once(this.#supervisor, 'exit');
  }

  /** The ID of the machine's first process; undefined while it is off. */
  get pid(): string | undefined {
    return typeof this.#state === 'object' ? this.#state.pid : undefined;
  }

  get docker(): DockerAddress {
    return { socketPath: path.join(this.directory, 'docker.sock') };
  }

  /** Resolves when the machine is ready. Rejects with the last line of its log if it powers off or times out. */
  async ready(): Promise<void> {
    for (const end = Date.now() + startDeadlineMs; ; await pause(pollIntervalMs)) {
      const read = (name: string) => readFileSync(path.join(this.directory, name), { encoding: 'utf8', flag: 'a+' });
      // The machine can be ready before the process ID arrives, which commands need to enter the machine.
      if (this.#state !== 'starting' && read('ready').split('\n').some(isReadyNotification)) return;
      if (this.#state !== 'off' && Date.now() < end) continue;
      throw new Error(`${this.plan.name} did not start: ${read('log').trim().split('\n').at(-1)}`);
    }
  }

  /** Runs `troupe` inside the machine. */
  troupe(...args: readonly string[]): ChildProcess {
    return this.troupeOf(root, ...args);
  }

  /** Like `troupe`, but runs the build in another checkout. */
  troupeOf(root: string, ...args: readonly string[]): ChildProcess {
    return this.#run(root, {}, args);
  }

  /** Loads an image archive into the containerd of a worker. */
  async importImages(archive: Readable): Promise<void> {
    const line = [
      process.execPath,
      path.join(root, 'build', 'bundle', 'main.js'),
      'image',
      'import',
      '-',
      ...(this.plan.startFunction === 'run_bare' ? [] : ['--data', this.directory]),
    ];
    const child = spawn('nsenter', ['-a', '-t', this.pid ?? '', ...line], { stdio: ['pipe', 'ignore', 'pipe'] });
    archive.pipe(child.stdin.on('error', () => {}));
    const [errors, [code]] = await Promise.all([text(child.stderr), once(child, 'close')]);
    if (code !== 0) throw new Error(errors.trim().split('\n').at(-1));
  }

  /** Runs a checkout's commands with additional variables, which the machine does not have after a reboot. */
  withEnvironment(variables: Readonly<Record<string, string>>, checkout = root): Pick<LabMachine, 'troupe'> {
    return { troupe: (...args) => this.#run(checkout, variables, args) };
  }

  #run(root: string, variables: Readonly<Record<string, string>>, args: readonly string[]): ChildProcess {
    const flags = readFileSync(path.join(root, 'cli', 'node-flags'), 'utf8')
      .trim()
      .split(' ');
    const { LAB_ENGINE, ...environment } = this.plan.settings;
    const engine = LAB_ENGINE === 'yes' ? [`DOCKER_HOST=unix://${this.directory}/docker.sock`] : [];
    const own = Object.entries({ ...environment, ...variables }).map(([name, value]) => `${name}=${value}`);
    const line = [process.execPath, ...flags, path.join(root, 'build', 'bundle', 'main.js'), ...args];
    return spawn('nsenter', ['-a', '-t', this.pid ?? '', 'env', '-u', 'KUBECONFIG', ...engine, ...own, ...line], {
      stdio: ['ignore', 'pipe', 'pipe'],
    });
  }

  /** Returns the host path of a file in the machine's `/etc` or `/var/lib`. */
  fileIn(name: string): string {
    return path.join(this.directory, 'disk', name);
  }

  /** Moves the running machine to another bridge of the lab's network, where it stays across reboots. */
  attachTo(bridge: string): void {
    writeFileSync(path.join(this.directory, 'bridge'), bridge);
    const enter = `--net=/proc/${this.lab.network.pid}/ns/net`;
    execFileSync('nsenter', [enter, 'busybox', 'ip', 'link', 'set', this.plan.name, 'master', bridge]);
  }

  /** Has no effect if the machine is on. */
  powerOn(): void {
    this.#supervisor.stdin!.write('\n');
  }

  /** Resolves when the machine has been removed. Idempotent. */
  async stop(): Promise<void> {
    this.#supervisor.stdin!.end();
    await this.#exited;
  }

  #settings({ network }: LabContext): Record<string, string> {
    const { name, address, subnet, startFunction, settings } = this.plan;
    return {
      LAB_ROOT: root,
      LAB_NODE: process.execPath,
      LAB_FOLDER: this.directory,
      LAB_NAME: name,
      LAB_ADDRESS: address,
      LAB_ADDRESS6: address6Of(address),
      LAB_ROUTER: subnet?.router ?? routerAddress,
      LAB_BRIDGE: subnet?.bridge ?? 'lab',
      LAB_CLOUD_MTU: subnet ? String(CLOUD_MTU) : '',
      LAB_NETWORK: String(network.pid),
      LAB_BUS: `nats://${controlPlaneAddress}:4222`,
      LAB_PROGRAMS: startFunction,
      ...settings,
    };
  }

  #handleOutput(output: string): void {
    const isFirst = this.#state === 'starting';
    const [, pid] = /on (\d+)\n$/.exec(output) ?? [];
    this.#state = pid === undefined ? 'off' : { pid };
    if (!isFirst) this.onPowerChange(this);
  }
}
