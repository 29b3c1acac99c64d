/** A case's projects on one platform, as a user sees them: through commands and published ports. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import Docker from 'dockerode';
import { dockerOptions } from '../../../../node-agent/containers/docker-address.js';
import { ownRoot } from '../../../harness/checkout.js';
import { deadlineFor } from '../../../harness/deadlines.js';
import { type CommandResult, type Platform, runOn } from './platform.js';
import type { HttpRequest, RunningStack, StackCase, StackProject } from './stack-case.js';

export class DeployedStack implements RunningStack {
  readonly #parent: string;
  /** In the order of deployment. */
  readonly #projects: readonly StackProject[];
  /** What the last command in a container printed to stderr, which may explain a wrong answer. */
  lastError = '';

  /** Copies the projects, and deploys nothing yet. */
  constructor(
    private readonly platform: Platform,
    private readonly own: StackCase,
  ) {
    this.#parent = mkdtempSync(path.join(platform.directory, 'projects-'));
    this.#projects = own.companion ? [own.companion, own] : [own];
    for (const { name } of this.#projects)
      cpSync(path.join(ownRoot, 'test/checks/applications/stacks/cases', name), path.join(this.#parent, name), {
        recursive: true,
      });
  }

  get directory(): string {
    return path.join(this.#parent, this.own.name);
  }

  async deploy(): Promise<void> {
    for (const project of this.#projects) await this.#succeed(project, this.platform.tool.deploy(project, []));
  }

  async recreate(): Promise<void> {
    await this.#succeed(this.own, this.platform.tool.deploy(this.own, ['--force-recreate']));
  }

  /** Deletes the projects with their volumes, and their copies. */
  async remove(): Promise<void> {
    try {
      for (const project of this.#projects.toReversed())
        await this.#succeed(project, this.platform.tool.remove(project));
    } finally {
      rmSync(this.#parent, { recursive: true, force: true });
    }
  }

  async http(port: number, route: string, request: HttpRequest = {}): Promise<{ status: number; body: string }> {
    const { method = 'GET', body, headers = {} } = request;
    const curl = ['curl', '--silent', '--request', method, '--write-out', '%{http_code}'];
    curl.push('--max-time', String(deadlineFor(2_000) / 1_000));
    if (body !== undefined) curl.push('--data-raw', body);
    for (const [name, value] of Object.entries(headers)) curl.push('--header', `${name}: ${value}`);
    for (const host of this.platform.hosts) {
      const { stdout } = await this.#run(this.own, [...curl, `http://${host}:${port}${route}`]);
      if (!/\d{3}$/.test(stdout)) throw new Error(`curl did not run: ${this.lastError}`);
      const status = Number(stdout.slice(-3));
      if (status !== 0) return { status, body: stdout.slice(0, -3) };
    }
    return { status: 0, body: '' };
  }

  exec(service: string, command: readonly string[], name = this.own.name): Promise<CommandResult> {
    const project = this.#projects.find((one) => one.name === name)!;
    return this.#run(project, this.platform.tool.exec(project, service, command));
  }

  logs(service: string): Promise<string> {
    return this.#succeed(this.own, this.platform.tool.logs(this.own, service));
  }

  /** Returns the IDs of the running containers of the case's own project, for each engine. */
  containers(): Promise<string[][]> {
    const filters = { label: [`${this.platform.tool.projectLabel}=${this.own.name}`] };
    return Promise.all(
      this.platform.engines.map(async (engine) =>
        (await new Docker(dockerOptions(engine)).listContainers({ filters })).map(({ Id }) => Id),
      ),
    );
  }

  async #run({ name, environment }: StackProject, command: readonly string[]): Promise<CommandResult> {
    const result = await runOn(this.platform, path.join(this.#parent, name), command, environment);
    this.lastError = result.stderr.trim();
    return result;
  }

  async #succeed(project: StackProject, command: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.#run(project, command);
    if (code !== 0) throw new Error(`${command.join(' ')} exited with code ${code}:\n${stderr}${stdout}`);
    return stdout;
  }
}
