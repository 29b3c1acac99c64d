/** Reads resource usage from Linux. Supports cgroup v1 and v2 with the cgroupfs and systemd drivers. */
import { existsSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { cpus, freemem, totalmem, uptime } from 'node:os';
import path from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { BlockDevices } from './block-devices.js';
import { containerCgroupPath, podCgroupPath } from './cgroup-paths.js';
import { readCounters, toPodCounters } from './cgroup-counters.js';
import type { DiskCounts } from './cgroup-files.js';
import { type QueryEngine, engineUsage } from './engine-usage.js';
import { legacyUsage } from './legacy-cgroup.js';
import { networkOf } from './network-devices.js';
import { unifiedUsage } from './unified-cgroup.js';
import type { CounterReader, PodCounters } from './usage.js';
import type { DiskUsage, MachineUsage, MeteredPod, NetworkTraffic, PodUsage, Usage, UsageReader } from './usage.js';
import { tryReadText } from '../../runtime/process/try-read.js';

const MOUNT = '/sys/fs/cgroup';

export class CgroupUsage implements UsageReader, CounterReader {
  readonly #devices = new BlockDevices();
  readonly #isUnified: boolean;
  readonly #bootedAtMs = Date.now() - uptime() * 1000;

  constructor(
    /** A directory on the disk that holds the pods' data. */
    private readonly dataDirectory: string,
    /** Fallback for containers whose cgroups are not visible here, as when Docker runs in a virtual machine. */
    private readonly engine?: QueryEngine,
    private readonly mount = MOUNT,
  ) {
    this.#isUnified = existsSync(path.join(mount, 'cgroup.controllers'));
  }

  async machine(_pods: readonly MeteredPod[], withDetails: boolean): Promise<MachineUsage> {
    const busyMs = cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0);
    const used = totalmem() - freemem();
    const { details, rssBytes, swapBytes } = this.#group('/', withDetails);
    const usage = { cpuSeconds: busyMs / 1000, memoryBytes: used, workingSetBytes: used, rssBytes, swapBytes, details };
    return {
      usage,
      network: withDetails ? networkOf(tryReadText('/proc/net/dev')) : [],
      startedAtMs: this.#bootedAtMs,
    };
  }

  /** Yields to the event loop once per pod, so that sampling a full node does not block other work. */
  async pod(pod: MeteredPod, withDetails: boolean): Promise<PodUsage> {
    await nextTurn();
    const { cgroup, containers } = pod;
    const directories = containers.map(({ state }) =>
      cgroup ? containerCgroupPath(cgroup, state.id, pod.runtimeName) : undefined,
    );
    if (this.engine && !this.#isLocal(directories[0])) return engineUsage(this.engine, pod);
    return {
      whole: this.#group(cgroup && podCgroupPath(cgroup), withDetails),
      containers: directories.map((directory) => this.#group(directory, withDetails)),
      network: withDetails ? this.#networkOf(directories[0]) : [],
    };
  }

  async counters(pod: MeteredPod): Promise<PodCounters> {
    await nextTurn();
    const directories = pod.containers.map(
      ({ state }) => pod.cgroup && containerCgroupPath(pod.cgroup, state.id, pod.runtimeName),
    );
    const containers = directories.map((directory) => {
      const read = (controller: string, name: string) =>
        tryReadText(path.join(this.mount, this.#isUnified ? '' : controller, directory!, name));
      return directory ? readCounters(read, this.#isUnified) : undefined;
    });
    const running = containers.findIndex((counters) => counters !== undefined);
    if (running >= 0 || !this.engine) return { containers, network: this.#networkOf(directories[running]) };
    return toPodCounters(await engineUsage(this.engine, pod));
  }

  /** Returns a container's usage, or undefined if its cgroup is not on this machine. `cgroup` is the pod's cgroup. */
  container(cgroup: string, id: string, runtimeName?: string): Usage | undefined {
    const directory = containerCgroupPath(cgroup, id, runtimeName);
    return this.#isLocal(directory) ? this.#group(directory, false) : undefined;
  }

  async disk(directory = this.dataDirectory): Promise<DiskUsage> {
    const { bsize, blocks, bavail, files, ffree } = await statfs(directory);
    const device = this.#devices.deviceOf(directory);
    return { device, capacityBytes: blocks * bsize, availableBytes: bavail * bsize, inodes: files, inodesFree: ffree };
  }

  #isLocal(directory: string | undefined): boolean {
    return directory !== undefined && existsSync(this.#processesOf(directory));
  }

  #group(directory: string | undefined, withDetails: boolean): Usage {
    const file = (...names: string[]) => (directory === undefined ? '' : tryReadText(path.join(this.mount, ...names)));
    const nameDisks = (disks: ReadonlyMap<string, DiskCounts>) => this.#devices.named(disks);
    return this.#isUnified
      ? unifiedUsage((name) => file(directory!, name), nameDisks, withDetails)
      : legacyUsage((controller, name) => file(controller, directory!, name), nameDisks, withDetails);
  }

  /** A pod's containers share a network namespace, so the counters of any of their processes will do. */
  #networkOf(directory: string | undefined): NetworkTraffic[] {
    if (directory === undefined) return [];
    // crun moves the processes into a child cgroup.
    const [first] = (
      tryReadText(this.#processesOf(directory)) || tryReadText(this.#processesOf(`${directory}/container`))
    ).split('\n');
    return first ? networkOf(tryReadText(`/proc/${first}/net/dev`)) : [];
  }

  #processesOf(directory: string): string {
    return path.join(this.mount, this.#isUnified ? '' : 'memory', directory, 'cgroup.procs');
  }
}
