/** Gets login links for the dashboard as a user does. */
import { spawn } from 'node:child_process';
import { waitFor } from '../deadlines.js';
import { troupeEntryPoint } from './troupe-process.js';

export interface LoginLink {
  readonly url: string;
  /** Stops `troupe dashboard`, if it serves the link. */
  stop(): Promise<void>;
}

/** The flags with which `troupe up` serves the dashboard on a free port. */
export const dashboardFlags: readonly string[] = ['--dashboard-port', '0'];

export const findLink = (output: string): string | undefined =>
  /http:\/\/127\.0\.0\.1:\d+\/\S*#\S+(?=\s)/.exec(output)?.[0];

/** Runs `troupe dashboard --print`. Rejects with its output if it prints no link. */
export async function printLink(kubeconfig: string): Promise<LoginLink> {
  const args = [troupeEntryPoint, 'dashboard', '--print', '--kubeconfig', kubeconfig];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  let [output, hasExited] = ['', false];
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
  const exited = new Promise((resolve) => child.once('close', resolve)).then(() => void (hasExited = true));
  const stop = () => {
    child.kill('SIGTERM');
    return exited;
  };
  await waitFor(() => hasExited || findLink(output)).catch(stop);
  const url = findLink(output);
  if (!url) throw new Error(`troupe dashboard printed no link: ${output}`);
  return { url, stop };
}
