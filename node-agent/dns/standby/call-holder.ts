/** Sends requests to the holder of an earlier agent. That may be of another release, so the requests must not change. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { findExecutable } from '../../network/executables.js';
import type { DnsServer, ServerSocket } from '../dns-server.js';
import { holderNameOf } from './holder-name.js';
import { sources } from './perl/sources.mjs';

/** The system call number of sendmsg, by `process.arch`. */
const SENDMSG_CALLS: Readonly<Record<string, number>> = { x64: 46, arm64: 211 };
/** A holder that hangs must not block a start or a stop. */
export const HOLDER_MS_MAX = 10_000;

/** Throws if this machine cannot run the script. */
export async function perlCommand(script: keyof typeof sources, dataDirectory: string): Promise<[string, string[]]> {
  const [perl, call] = [findExecutable('perl'), SENDMSG_CALLS[process.arch]];
  if (perl === undefined) throw new Error('perl is not installed');
  if (call === undefined) throw new Error(`the ${process.arch} architecture is not supported`);
  return [perl, ['-e', sources['pass-sockets.pl'] + sources[script], String(call), await holderNameOf(dataDirectory)]];
}

/**
 * Returns the holder's DNS address, or undefined if the request has failed. `sockets` shares them with `server`.
 * `retire` and `stop` make the holder exit, and `stop` also removes the address.
 */
export async function callHolder(
  dataDirectory: string,
  request: 'address' | 'sockets' | 'retire' | 'stop',
  server?: DnsServer,
): Promise<string | undefined> {
  try {
    const [perl, args] = await perlCommand('call-holder.pl', dataDirectory);
    const child = spawn(perl, [...args, request], {
      stdio: ['ignore', 'pipe', 'ignore', 'ipc'],
      env: {},
      detached: true, // Ctrl-C must not interrupt a takeover.
      timeout: HOLDER_MS_MAX,
    });
    child.on('message', (_, socket) => server?.serve(socket as ServerSocket));
    const [address] = await Promise.all([text(child.stdout!), once(child, 'exit')]);
    return address || undefined;
  } catch {
    return undefined;
  }
}
