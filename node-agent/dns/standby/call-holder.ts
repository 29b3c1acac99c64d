/** Sends requests to the holder of an earlier agent. That may be of another release, so the requests must not change. */
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { findSystemExecutable } from '../../../runtime/programs/find-executable.js';
import { perlArguments } from '../../../runtime/programs/perl-script.js';
import { startProgram } from '../../../runtime/programs/start-program.js';
import type { DnsServer, ServerSocket } from '../dns-server.js';
import { holderNameOf } from './holder-name.js';
import { sources } from './perl/sources.mjs';

/** A holder that hangs must not block a start or a stop. */
export const HOLDER_MS_MAX = 10_000;

export const holderScript = (name: keyof typeof sources): string => sources['pass-sockets.pl'] + sources[name];

/** Throws if this machine cannot run the script. */
export async function perlCommand(script: keyof typeof sources, dataDirectory: string): Promise<[string, string[]]> {
  const perl = findSystemExecutable('perl');
  if (perl === undefined) throw new Error('perl is not installed');
  return [perl, perlArguments(holderScript(script), [await holderNameOf(dataDirectory)])];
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
    const child = startProgram(perl, [...args, request], {
      stdio: ['ignore', 'pipe', 'ignore', 'ipc'],
      env: {},
      detached: true, // Ctrl-C must not interrupt a takeover.
      timeout: HOLDER_MS_MAX,
    });
    child.on('message', (_, socket) => server?.serve(socket as ServerSocket));
    const [address] = await Promise.all([text(child.stdout), once(child, 'exit')]);
    return address || undefined;
  } catch {
    return undefined;
  }
}
