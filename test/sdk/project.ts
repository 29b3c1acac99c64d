/** A user's directory, in which commands run through a shell. */
import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { ExecutionContext } from 'ava';
import { type CommandResult, RunningCommand, until } from '../harness/kubectl-session.js';
import { installCommand } from '../harness/manual.js';
import { root } from '../harness/source-rules.js';

export const TUTORIAL = 'guides/extensions.md';
export const EXAMPLES = ['preview', 'require-owner', 'cheap-power'];
/** An empty project in which `npm run check:sdk` has installed the packed package. */
export const installedProject = process.env['TROUPE_TEST_PROJECT'];

export const exampleText = (name: string): string =>
  readFileSync(path.join(root, 'deploy', 'examples', 'extensions', `${name}.ts`), 'utf8');

export class Project {
  readonly directory: string;
  readonly #env: NodeJS.ProcessEnv;

  constructor(
    private readonly t: ExecutionContext,
    kubeconfig = 'none',
  ) {
    this.directory = mkdtempSync(path.join(installedProject ?? tmpdir(), 'extensions-'));
    t.teardown(() => rmSync(this.directory, { recursive: true, force: true }));
    const bin = installedProject ? path.join(installedProject, 'node_modules', '.bin') : installCommand(this.directory);
    this.#env = { ...process.env, KUBECONFIG: kubeconfig, PATH: `${bin}:${process.env['PATH']}` };
  }

  write(name: string, content: string | Uint8Array): string {
    const file = path.join(this.directory, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, content);
    return file;
  }

  /** Starts one command that runs until it is stopped, or the test ends. */
  start(command: string): RunningCommand {
    const running = this.#spawn(`exec ${command}`);
    this.t.teardown(() => running.stop());
    return running;
  }

  run(script: string): Promise<CommandResult> {
    return this.#spawn(script).ended;
  }

  /** Returns all output. Rejects if the script fails. */
  async ok(script: string): Promise<string> {
    const { code, stdout, stderr } = await this.run(script);
    if (code !== 0) throw new Error(`${script}: exit code ${code}\n${stdout}${stderr}`);
    return stdout + stderr;
  }

  /** Repeats a script until its output matches. */
  until(script: string, pattern: RegExp): Promise<string> {
    return until(
      () => this.ok(script),
      (output) => pattern.test(output),
      60_000,
    );
  }

  /** Returns the last line of the error output. Rejects if the script succeeds. */
  async fails(script: string): Promise<string> {
    const { code, stdout, stderr } = await this.run(script);
    if (code === 0) throw new Error(`${script} succeeded: ${stdout}`);
    return stderr.trimEnd().split('\n').at(-1)!;
  }

  #spawn(script: string): RunningCommand {
    return new RunningCommand(spawn('sh', ['-ec', script], { cwd: this.directory, env: this.#env }), '');
  }
}
