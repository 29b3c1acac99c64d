/** Runs `troupe test-cluster` with its own TMPDIR, so that a test sees what it leaves behind. */
import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from 'node:child_process';
import { mkdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import type { ExecutionContext } from 'ava';
import { waitFor } from '../deadlines.js';
import { newDataDirectory, type ProcessOwner, troupeEntryPoint } from './troupe-process.js';

interface Ended {
  /** The exit code, or the signal. */
  readonly ending: number | string | null;
  readonly stdout: string;
  readonly stderr: string;
}

export class TestClusterRun {
  readonly temporary: string;
  readonly child: ChildProcessWithoutNullStreams;
  readonly ended: Promise<Ended>;
  #stdout = '';
  #stderr = '';
  #hasEnded = false;

  static newDirectory(t: ExecutionContext): string {
    const directory = newDataDirectory();
    t.teardown(() => rmSync(directory, { recursive: true, force: true }));
    return directory;
  }

  constructor(t: ExecutionContext, args: readonly string[], { env, entering = [] }: ProcessOwner = {}) {
    // Too long for the path of a socket, as under Bazel, and with a space.
    this.temporary = path.join(TestClusterRun.newDirectory(t), `temporary ${'x'.repeat(100)}`);
    mkdirSync(this.temporary);
    const [program = '', ...line] = [...entering, process.execPath, troupeEntryPoint, 'test-cluster', ...args];
    // Detached, so that it behaves the same whether or not the tests run in a terminal.
    this.child = spawn(program, line, { env: { ...process.env, ...env, TMPDIR: this.temporary }, detached: true });
    this.child.stdout.on('data', (chunk) => (this.#stdout += chunk));
    this.child.stderr.on('data', (chunk) => (this.#stderr += chunk));
    this.ended = new Promise((resolve) =>
      this.child.once('close', (code, signal) => {
        this.#hasEnded = true;
        resolve({ ending: signal ?? code, stdout: this.#stdout, stderr: this.#stderr });
      }),
    );
    t.teardown(async () => {
      this.child.kill();
      await this.ended;
    });
  }

  /** Waits for a line of the command's output. Rejects if it exits first. */
  async line(index: number): Promise<string> {
    const find = () => this.#stdout.split('\n').slice(0, -1)[index];
    await waitFor(() => find() !== undefined || this.#hasEnded, `line ${index} of the output`);
    const line = find();
    if (line === undefined) throw new Error(`test-cluster exited: ${this.#stderr}`);
    return line;
  }
}

/** A zombie does not count: nothing may reap it in a container. */
export const isRunning = (pid: number): boolean =>
  /^\s*[^Z\s]/.test(spawnSync('ps', ['-o', 'state=', '-p', String(pid)], { encoding: 'utf8' }).stdout);

export const aDefinition = (kind: string, plural = `${kind.toLowerCase()}s`): object => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `${plural}.example.test` },
  spec: {
    group: 'example.test',
    scope: 'Namespaced',
    names: { kind, plural },
    versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
  },
});
