/** Usage as Linux counts it: cgroups of either version, with either of Docker's drivers. */
import { existsSync, readFileSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { cpus, freemem, totalmem, uptime } from 'node:os';
import path from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { BlockDevices } from './block-devices.js';
import { containerFolder, podFolder } from './cgroup-paths.js';
import type { DiskCounts } from './cgroup-files.js';
import { type AskEngine, engineUsage } from './engine-usage.js';
import { legacyUsage } from './legacy-cgroup.js';
import { networkOf } from './network-devices.js';
import { unifiedUsage } from './unified-cgroup.js';
import type { DiskUsage, MachineUsage, MeteredPod, NetworkTraffic, PodUsage, Usage, UsageReader } from './usage.js';

const MOUNT = '/sys/fs/cgroup';

/** Files of the kernel are in memory: to read one costs less than to hand it to another thread. */
function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return ''; // It is gone, or this kernel has none.
  }
}

export class CgroupUsage implements UsageReader {
  readonly #devices = new BlockDevices();
  readonly #isUnified: boolean;
  readonly #bootedAtMs = Date.now() - uptime() * 1000;

  constructor(
    /** On the disk that the node's pods fill. */
    private readonly dataFolder: string,
    /** Asked where the machine's containers are counted elsewhere, as in a virtual machine of Docker's. */
    private readonly engine?: AskEngine,
    private readonly mount = MOUNT,
  ) {
    this.#isUnified = existsSync(path.join(mount, 'cgroup.controllers'));
  }

  async machine(_pods: readonly MeteredPod[], withDetails: boolean): Promise<MachineUsage> {
    const busyMs = cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0);
    const used = totalmem() - freemem();
    const { details, rssBytes, swapBytes } = this.#group('/', withDetails);
    const usage = { cpuSeconds: busyMs / 1000, memoryBytes: used, workingSetBytes: used, rssBytes, swapBytes, details };
    return { usage, network: withDetails ? networkOf(textOf('/proc/net/dev')) : [], startedAtMs: this.#bootedAtMs };
  }

  /** One turn of the event loop for each pod, so that a machine full of them keeps nobody waiting. */
  async pod(pod: MeteredPod, withDetails: boolean): Promise<PodUsage> {
    await nextTurn();
    const { cgroup, containers } = pod;
    const folders = containers.map(({ state }) => (cgroup ? containerFolder(cgroup, state.id) : undefined));
    if (this.engine && !this.#isHere(folders[0])) return engineUsage(this.engine, pod);
    return {
      whole: this.#group(cgroup && podFolder(cgroup), withDetails),
      containers: folders.map((folder) => this.#group(folder, withDetails)),
      network: withDetails ? this.#networkOf(folders[0]) : [],
    };
  }

  /** `cgroup` is its pod's. Undefined where this machine doesn't count the container. */
  container(cgroup: string, id: string): Usage | undefined {
    const folder = containerFolder(cgroup, id);
    return this.#isHere(folder) ? this.#group(folder, false) : undefined;
  }

  async disk(folder = this.dataFolder): Promise<DiskUsage> {
    const { bsize, blocks, bavail, files, ffree } = await statfs(folder);
    const device = this.#devices.holding(folder);
    return { device, capacityBytes: blocks * bsize, availableBytes: bavail * bsize, inodes: files, inodesFree: ffree };
  }

  #isHere(folder: string | undefined): boolean {
    return folder !== undefined && existsSync(this.#processesOf(folder));
  }

  #group(folder: string | undefined, withDetails: boolean): Usage {
    const file = (...names: string[]) => (folder === undefined ? '' : textOf(path.join(this.mount, ...names)));
    const nameDisks = (disks: ReadonlyMap<string, DiskCounts>) => this.#devices.named(disks);
    return this.#isUnified
      ? unifiedUsage((name) => file(folder!, name), nameDisks, withDetails)
      : legacyUsage((controller, name) => file(controller, folder!, name), nameDisks, withDetails);
  }

  /** All containers of a pod have the same network, so any process of theirs shows it. */
  #networkOf(folder: string | undefined): NetworkTraffic[] {
    if (folder === undefined) return [];
    const [first] = textOf(this.#processesOf(folder)).split('\n');
    return first ? networkOf(textOf(`/proc/${first}/net/dev`)) : [];
  }

  #processesOf(folder: string): string {
    return path.join(this.mount, this.#isUnified ? '' : 'memory', folder, 'cgroup.procs');
  }
}
