/** One sequence's project on one platform. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import Docker from 'dockerode';
import { dockerOptions } from '../../../../../node-agent/containers/docker-address.js';
import { type CommandResult, type Platform, runOn } from '../platform.js';
import type { Step } from './generate-steps.js';
import { filesOf } from './project-files.js';

export type Observation = Readonly<Record<string, string>>;

export class SequenceRun {
  readonly #directory: string;

  constructor(
    private readonly platform: Platform,
    private readonly name: string,
    private readonly port: number,
  ) {
    this.#directory = path.join(platform.directory, name);
    mkdirSync(path.join(this.#directory, 'copied'), { recursive: true });
    writeFileSync(path.join(this.#directory, 'note.txt'), `${name}\n`);
  }

  /** Throws if it fails, except for the code with which the script of `run` exits. */
  async command(args: readonly string[]): Promise<CommandResult> {
    const result = await runOn(this.platform, this.#directory, [...this.platform.tool.program, ...args]);
    if (result.code === (args[0] === 'run' ? 3 : 0)) return result;
    throw new Error(`${this.platform.name} ${args.join(' ')} exited with code ${result.code}:\n${result.stderr}`);
  }

  /** `output` is what containers printed. */
  async perform({ settings, commands }: Step): Promise<{ output: string; tookMs: number }> {
    for (const [name, content] of Object.entries(filesOf(settings, this.port)))
      writeFileSync(path.join(this.#directory, name), content, { mode: 0o755 });
    const startedMs = performance.now();
    let output = '';
    for (const args of commands) {
      const { stdout } = await this.command(args);
      if (args[0] === 'run' || args[0] === 'exec') output += stdout;
    }
    return { output, tookMs: performance.now() - startedMs };
  }

  /** Also stores `note` as a row, if the whole chain works. Repeating that changes nothing. */
  async observe(note: string): Promise<Observation> {
    const urls = ['banner', `notes?${note}`].map((route) => `http://127.0.0.1:${this.port}/${route}`);
    const { stdout } = await runOn(this.platform, this.#directory, [
      'curl',
      '--silent',
      '--connect-timeout',
      '2',
      '--max-time',
      '30',
      ...urls,
    ]);
    const filters = { label: [`${this.platform.tool.projectLabel}=${this.name}`] };
    const containers = await new Docker(dockerOptions(this.platform.engines[0]!)).listContainers({ filters });
    const services = containers.map(
      ({ Labels }) => Labels['com.docker.compose.service'] ?? Labels['io.kubernetes.container.name'] ?? 'POD',
    );
    const copied = path.join(this.#directory, 'copied');
    return {
      ...Object.fromEntries(
        stdout
          .split('\n')
          .filter(Boolean)
          .map((line) => line.split('=')),
      ),
      running: services
        .filter((service) => service !== 'POD')
        .sort()
        .join(' '),
      copied: readdirSync(copied)
        .map((name) => `${name}:${readFileSync(path.join(copied, name), 'utf8')}`)
        .join(' '),
    };
  }
}
