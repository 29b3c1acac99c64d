/** Runs `troupe k` as a process against a running cluster. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { deadlineFor } from '../deadlines.js';

// Prefers the bundle, which starts faster.
const builds = ['../../../bundle/main.js', '../../../cli/main.js'].map((name) =>
  fileURLToPath(new URL(name, import.meta.url)),
);
export const smallClient = builds.find((name) => existsSync(name))!;

export interface Printed {
  readonly stdout: string;
  readonly stderr: string;
  readonly code: number;
}

/** `line` is split at spaces. */
export function runSmallClient(kubeconfig: string, line: string, input: string | Uint8Array = ''): Promise<Printed> {
  const env = { ...process.env, KUBECONFIG: kubeconfig };
  const args = [smallClient, 'k', ...line.split(' ')];
  return new Promise((resolve) => {
    const child = execFile(process.execPath, args, { env, timeout: deadlineFor() }, (error, stdout, stderr) => {
      resolve({ stdout, stderr, code: error ? Number(error.code ?? 1) : 0 });
    });
    child.stdin!.end(input);
  });
}
