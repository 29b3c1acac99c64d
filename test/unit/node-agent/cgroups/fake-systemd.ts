/**
 * A cgroup v2 mount and the systemd that owns it, in a temporary directory. The `platforms` check runs the real ones.
 */
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { ExecutionContext } from 'ava';
import { podCgroupPath } from '../../../../node-agent/cgroups/cgroup-paths.js';
import { SystemdUnits } from '../../../../node-agent/cgroups/systemd-units.js';

export class FakeSystemd {
  readonly mount: string;
  readonly run: string;
  readonly units: SystemdUnits;
  /** The command lines of systemctl. */
  readonly calls: string[] = [];
  failure: Error | undefined;

  constructor(t: ExecutionContext) {
    const root = mkdtempSync(path.join(tmpdir(), 'systemd-'));
    t.teardown(() => rmSync(root, { recursive: true }));
    [this.mount, this.run] = [path.join(root, 'cgroup'), path.join(root, 'run')];
    put(path.join(this.mount, 'cgroup.controllers'), 'cpu memory');
    mkdirSync(path.join(this.run, 'system'), { recursive: true });
    this.units = new SystemdUnits(this.run, async (args) => this.#systemctl(args));
  }

  /** Starts a slice, with a container in it if `scope` is given. */
  start(slice: string, scope?: string): void {
    mkdirSync(this.fileOf(slice, scope ?? ''), { recursive: true });
    if (scope) put(path.join(this.run, 'transient', scope), '');
    this.reload();
  }

  exit(slice: string, scope: string): void {
    rmSync(this.fileOf(slice, scope), { recursive: true });
    rmSync(path.join(this.run, 'transient', scope));
  }

  /** Rewrites all cgroups from their units' properties. */
  reload(): void {
    for (const directory of globSync('**/*.{slice,scope}', { cwd: this.mount })) this.#realize(directory);
  }

  fileOf = (slice: string, name: string): string => path.join(this.mount, podCgroupPath(slice), name);
  read = (slice: string, name: string): string => readFileSync(this.fileOf(slice, name), 'utf8');
  slices = (): string[] => globSync('**/*.slice', { cwd: this.mount }).map((found) => path.basename(found));
  dropIns = (): string[] => globSync('*/*.d', { cwd: this.run }).toSorted();

  #realize(directory: string): void {
    const files = globSync(path.join(this.run, 'system.control', `${path.basename(directory)}.d`, '*.conf'));
    const lines = files.flatMap((file) => readFileSync(file, 'utf8').split('\n'));
    const { CPUWeight, CPUQuota, MemoryMax, OOMPolicy } = Object.fromEntries(lines.map((line) => line.split('=')));
    const write = (name: string, text: string) => put(path.join(this.mount, directory, name), text);
    write('cpu.weight', CPUWeight ?? '100');
    write('cpu.max', `${CPUQuota ? Number.parseInt(CPUQuota, 10) * 1_000 : 'max'} 100000`);
    write('memory.max', Number(MemoryMax) ? String(MemoryMax - (MemoryMax % 4_096)) : 'max');
    write('memory.oom.group', OOMPolicy === 'kill' ? '1' : '0');
  }

  #systemctl(args: readonly string[]): void {
    this.calls.push(args.join(' '));
    if (this.failure) throw this.failure;
    const operands = args.slice(args.indexOf('--') + 1);
    if (args[0] === 'stop') {
      for (const slice of operands) rmSync(this.fileOf(slice, ''), { recursive: true, force: true });
      return;
    }
    const [unit, ...properties] = operands as [string, ...string[]];
    for (const line of properties)
      put(path.join(this.run, 'system.control', `${unit}.d`, `50-${line.split('=')[0]}.conf`), line);
    if (existsSync(this.fileOf(unit, ''))) this.#realize(podCgroupPath(unit));
  }
}

function put(file: string, text: string): void {
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, text);
}
