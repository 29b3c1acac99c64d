/**
 * Starts a process as root for an agent without root. A relay in the container gets the environment through its input,
 * because the engine would store it, and reports the exit code. The streams have no flow control: they are for messages.
 */
import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import type { StartAsRoot } from '../../../runtime/process/root-process.js';
import type { StartProcess } from '../restic/start-process.js';

/** Its input closes when the agent dies. */
const RELAY = `
const send = (message, then) => process.stdout.write(JSON.stringify(message) + '\\n', then);
let child;
process.on('exit', () => child?.kill('SIGKILL'));
require('readline').createInterface({ input: process.stdin }).on('close', () => process.exit()).on('line', (line) => {
  const { command, env, signal, stdin } = JSON.parse(line);
  if (signal) return child.kill(signal);
  if (!command) return stdin ? child.stdin.write(stdin, 'base64') : child.stdin.end();
  child = require('child_process').spawn(command[0], command.slice(1), { env });
  child.stdin.on('error', () => {});
  for (const stream of ['stdout', 'stderr']) child[stream].on('data', (data) => send({ stream, data: data.toString('base64') }));
  child.on('close', (code, name) => send({ code: code ?? 128 + require('os').constants.signals[name] }, () => process.exit()));
});`;

type RelayMessage = { readonly code: number } | { readonly stream: 'stdout' | 'stderr'; readonly data: string };

export const startContained =
  (start: StartAsRoot): StartProcess =>
  async (command, env) => {
    const relay = await start([process.execPath, '-e', RELAY], {
      hasNetwork: true,
      capabilities: ['SETUID', 'SETGID', 'SETPCAP', 'SETFCAP', 'MKNOD'],
    });
    const send = (message: object): void => void relay.stdin.write(`${JSON.stringify(message)}\n`);
    const streams = { stdin: new PassThrough(), stdout: new PassThrough(), stderr: new PassThrough() };
    send({ command, env });
    streams.stdin.on('data', (data: Buffer) => send({ stdin: data.toString('base64') })).on('end', () => send({}));
    relay.stderr.pipe(streams.stderr, { end: false });
    const listen = async (): Promise<number> => {
      for await (const line of createInterface({ input: relay.stdout })) {
        const message: RelayMessage = JSON.parse(line);
        if ('code' in message) return message.code;
        streams[message.stream].write(message.data, 'base64');
      }
      return 1;
    };
    const exited = listen()
      .catch(() => 1)
      .finally(() => {
        relay.stderr.unpipe();
        for (const stream of [streams.stdout, streams.stderr]) stream.end();
        relay.kill();
      });
    return { ...streams, exited, kill: (signal) => send({ signal }) };
  };

/**
 * Makes root's command the agent's user again, with root's access to files, so that a directory target and the cache
 * stay usable for that user. In a rootless engine, root is that user already, and owns the data directory.
 */
export function asAgentUser(dataDirectory: string): string[] {
  const kept = '+chown,+dac_override,+dac_read_search,+fowner,+fsetid,+mknod,+setfcap';
  const user = `--reuid=${process.geteuid!()} --regid=${process.getegid!()} --clear-groups`;
  return [
    'sh',
    '-c',
    `[ -O "$0" ] && exec "$@"; exec setpriv ${user} --inh-caps=${kept} --ambient-caps=${kept} "$@"`,
    dataDirectory,
  ];
}
