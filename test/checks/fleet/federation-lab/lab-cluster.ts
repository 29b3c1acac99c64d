/** One cluster of the lab, which has a machine to itself, and what Troupe and Kubernetes clusters have in common. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import Docker from 'dockerode';
import { type BusyboxImageOptions, buildBusyboxImage } from '../../../../node-agent/containers/docker/local-image.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import type { LabNetwork } from '../../../../tools/lab/lab-network.js';
import { waitFor } from '../../../harness/deadlines.js';
import { KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { mustRunOn } from '../../../harness/lab/machine-commands.js';

export const API_PORT = 6443;

export interface ClusterPlan {
  readonly name: string;
  /** A Troupe cluster stands in for `kubernetes` if its programs are not available. */
  readonly kind: 'troupe' | 'kubernetes';
  /** A /22 in 10.200.0.0/13. Several clusters may have the same. */
  readonly podCidr: string;
  /** The labels of a member's ClusterProfile. */
  readonly labels?: Readonly<Record<string, string>>;
}

/** The command prefix for the operator's workstation: the lab's router, from which every machine can be reached. */
export const workstationOf = (network: LabNetwork): string[] => ['nsenter', `--net=/proc/${network.pid}/ns/net`];

/** Returns the output of a shell script that runs behind a command prefix. Rejects if it fails. */
export async function runScript([program, ...args]: readonly string[], script: string): Promise<string> {
  // npm puts node_modules/.bin first, which has an unrelated program named nft.
  const options = { env: { ...process.env, PATH: `/usr/sbin:/sbin:${process.env['PATH']}` }, maxBuffer: 2 ** 24 };
  return (await promisify(execFile)(program!, [...args, 'sh', '-ec', script], options)).stdout;
}

export abstract class LabCluster {
  abstract readonly kind: ClusterPlan['kind'];
  /** An administrator's, with the machine's address. It works on the workstation and on the machine. */
  readonly kubeconfig: string;
  /** Runs on the workstation. */
  readonly kubectl: KubectlSession;
  protected readonly docker: Docker;

  constructor(
    readonly plan: ClusterPlan,
    readonly machine: LabMachine,
    network: LabNetwork,
  ) {
    this.kubeconfig = machine.fileIn('var/lib/cluster/admin.kubeconfig');
    this.kubectl = new KubectlSession(this.kubeconfig, undefined, workstationOf(network));
    this.docker = new Docker(machine.docker);
  }

  get name(): string {
    return this.plan.name;
  }

  get address(): string {
    return this.machine.plan.address;
  }

  /** Starts the cluster's processes, also after a power failure. Resolves when pods can run. */
  abstract start(): Promise<void>;

  /** Asks the container runtime, not the API, how many containers of this name run in a namespace. */
  abstract countContainers(namespace: string, name: string): Promise<number>;

  /** The log files that help to explain a failure. */
  abstract logFiles(): readonly string[];

  /** Gives the cluster an image with BusyBox, and returns its ID. `tag` is `name:tag`. */
  addImage(tag: string, options: BusyboxImageOptions = {}): Promise<string> {
    return buildBusyboxImage(this.docker, tag, options);
  }

  /** Runs `troupe` on the machine, for this cluster. Returns its standard output, and rejects if it fails. */
  troupe(...words: readonly string[]): Promise<string> {
    return mustRunOn(this.machine, ...words, '--kubeconfig', this.kubeconfig);
  }

  /** Runs a shell script on the machine. */
  shell(script: string): Promise<string> {
    return runScript(['nsenter', '-a', '-t', this.machine.pid!], script);
  }

  /** Kills all processes and containers of the machine at once. */
  async powerOff(): Promise<void> {
    process.kill(Number(this.machine.pid), 'SIGKILL');
    await waitFor(() => this.machine.pid === undefined, `${this.name} to power off`);
  }

  /** Resolves when the machine is on and its Docker Engine answers. */
  async boot(): Promise<void> {
    if (this.machine.pid === undefined) this.machine.powerOn();
    const answers = async () => this.machine.pid && (await this.docker.ping().catch(() => undefined));
    await waitFor(answers, `the Docker Engine of ${this.name}`);
  }
}
