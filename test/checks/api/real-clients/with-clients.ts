/** Runs the installed clients against a cluster, in a network namespace of their own. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { onIsolatedMachine } from '../../../harness/cluster/isolated-machine.js';
import type { TroupeOptions, TroupeProcess } from '../../../harness/cluster/troupe-process.js';

interface Clients {
  readonly troupe: TroupeProcess;
  /** Where the programs are installed. */
  readonly prefix: string;
  /** Their working directory and home. */
  readonly directory: string;
  /** Returns the standard output. Rejects with all output unless the program exits with 0. */
  readonly run: (...words: string[]) => Promise<string>;
}

const prefix = process.env['TROUPE_REAL_CLIENTS'];

export function withClients(
  title: string,
  options: TroupeOptions,
  body: (t: ExecutionContext, clients: Clients) => Promise<void>,
): void {
  if (!prefix) return test.skip(`${title} (skipped: run npm run check -- real-clients)`, () => {});
  onIsolatedMachine(title, async (t, machine) => {
    const troupe = await machine.start(options);
    const directory = mkdtempSync(path.join(tmpdir(), 'troupe-clients-'));
    t.teardown(() => rmSync(directory, { recursive: true, force: true }));
    const env = {
      PATH: `${prefix}/bin:${process.env['PATH']}`,
      HOME: directory,
      TMPDIR: directory,
      LC_ALL: 'C.UTF-8',
      KUBECONFIG: troupe.kubeconfig,
      KUBE_CONFIG_PATH: troupe.kubeconfig,
      CHECKPOINT_DISABLE: '1', // No version checks or telemetry.
      TF_CLI_ARGS: '-no-color',
      TF_INPUT: '0',
    };
    const run = (...words: string[]): Promise<string> =>
      new Promise((resolve, reject) => {
        const [program, ...args] = [...(machine.owner.entering ?? []), ...words];
        execFile(program!, args, { cwd: directory, env, maxBuffer: 64 * 2 ** 20 }, (error, stdout) =>
          error ? reject(new Error(`${error.message}\n${stdout.slice(-10_000)}`)) : resolve(stdout),
        );
      });
    await body(t, { troupe, prefix, directory, run });
  });
}
