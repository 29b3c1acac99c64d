/** One machine: Redis, an etcd member and a failover manager in their own network namespace. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, openSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { redisSettings, etcdConfig } from '../../../../fleet/failover/server-settings.js';
import type { Fleet } from '../../../../schemas/fleet/machines.js';
import { freeze } from '../../../harness/freeze.js';
import type { MachineNetwork } from './network.js';

const build = path.resolve(import.meta.dirname, '../../../..');

export type Component = 'redis' | 'voter' | 'keeper';
export const allComponents: readonly Component[] = ['redis', 'voter', 'keeper'];

export interface MachineSetup {
  readonly redis: string;
  readonly etcd: string;
  /** The name of a mutation to apply to the failover manager. */
  readonly mutation?: string | undefined;
}

export class StoreMachine {
  readonly #parts = new Map<Component, ChildProcess>();
  readonly #folder: string;

  constructor(
    readonly fleet: Fleet,
    readonly network: MachineNetwork,
    parent: string,
    private readonly programs: MachineSetup,
  ) {
    this.#folder = path.join(parent, this.name);
    mkdirSync(this.#folder, { recursive: true });
    writeFileSync(this.#file('fleet.json'), JSON.stringify(fleet));
    writeFileSync(this.#file('voter.json'), etcdConfig(fleet, { data: this.#file('voter') }));
    const settings = { ...redisSettings, port: fleet.ports.redis, bind: '0.0.0.0', 'protected-mode': 'no' };
    const lines = Object.entries(settings).map(([name, value]) => `${name} ${value}\n`);
    writeFileSync(this.#file('redis.conf'), lines.join(''));
  }

  get name(): string {
    return this.fleet.machine;
  }

  #file(name: string): string {
    return path.join(this.#folder, name);
  }

  start(parts: readonly Component[] = allComponents): void {
    for (const part of parts) {
      const log = openSync(this.#file(`${part}.out`), 'a');
      const line = ['netns', 'exec', this.name, ...this.#commandOf(part)];
      const env = { ...process.env, TROUPE_LOG_LEVEL: 'debug', TROUPE_MUTATION: this.programs.mutation };
      this.#parts.set(part, spawn('ip', line, { cwd: this.#folder, stdio: ['ignore', log, log], env }));
    }
  }

  #commandOf(part: Component): readonly string[] {
    const { redis, etcd, mutation } = this.programs;
    if (part === 'redis') return [redis, 'redis.conf'];
    if (part === 'voter') return [etcd, '--config-file', this.#file('voter.json')];
    const hook = mutation ? ['--import', path.join(build, 'test/simulation/mutation-hook.js')] : [];
    const main = path.join(build, 'cli/main.js');
    return [process.execPath, ...hook, main, 'failover-manager', '--fleet', 'fleet.json', '--data', 'keeper'];
  }

  async kill(parts: readonly Component[] = allComponents): Promise<void> {
    const living = parts
      .map((part) => this.#parts.get(part)!)
      .filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
    const ends = living.map((child) => once(child, 'exit'));
    for (const child of living) child.kill('SIGKILL');
    await Promise.all(ends);
  }

  freeze(parts: readonly Component[] = allComponents): void {
    for (const part of parts) freeze(this.#parts.get(part)!.pid!);
  }

  thaw(parts: readonly Component[] = allComponents): void {
    for (const part of parts) this.#parts.get(part)!.kill('SIGCONT');
  }
}
