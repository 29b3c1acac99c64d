/** Opens connections into a sandbox's network namespace, for port-forward. */
import { once } from 'node:events';
import { Duplex } from 'node:stream';
import type { Clock } from '../../../runtime/process/clock.js';
import { RuntimeError } from '../container-runtime.js';
import type { RootProcess, StartAsRoot } from '../../../runtime/process/root-process.js';
import { startProgram } from '../../../runtime/programs/start-program.js';
import { dialFirst } from '../forward.js';

export interface ForwardTarget {
  /** The PID of the sandbox's process on the host. */
  readonly pid: number;
  readonly hostNetwork: boolean;
  readonly ips: readonly string[];
}

/**
 * Runs in the sandbox's network namespace and connects its stdin and stdout to the port. On failure it prints the error
 * and exits with 1.
 */
const HELPER = `
const net = require('node:net');
const port = Number(process.argv[1]);
const dial = (host, next) => {
  const socket = net.connect({ host, port, allowHalfOpen: true });
  socket.once('error', next);
  socket.once('connect', () => {
    socket.removeListener('error', next);
    socket.on('error', () => process.exit(0));
    process.stderr.write('ok');
    process.stdin.pipe(socket);
    socket.pipe(process.stdout);
    socket.once('end', () => process.stdout.write('', () => process.exit(0)));
  });
};
dial('127.0.0.1', (four) => dial('::1', (six) => {
  process.stderr.write('IPv4: ' + four.message + ' IPv6: ' + six.message);
  process.exitCode = 1;
}));
`;

/**
 * A server on the pod's loopback interface is reachable only from inside the namespace. Node has no setns, so a helper
 * process enters it with nsenter.
 */
async function dialInside(pid: number, port: number, startAsRoot?: StartAsRoot): Promise<Duplex> {
  const command = ['nsenter', '-t', String(pid), '-n', process.execPath, '-e', HELPER, String(port)];
  return awaitHelperConnection(startAsRoot ? await startAsRoot(command) : await spawnHelper(command));
}

async function spawnHelper([executable = '', ...args]: readonly string[]): Promise<RootProcess> {
  const helper = startProgram(executable, args, { env: {} });
  await once(helper, 'spawn');
  return helper;
}

/** Resolves with the helper's stdio as a stream once it has connected. */
function awaitHelperConnection(helper: RootProcess): Promise<Duplex> {
  const { stdin, stdout, stderr } = helper;
  return new Promise((resolve, reject) => {
    let output = '';
    stderr.once('end', () => reject(new Error(output || 'the port-forward helper exited unexpectedly')));
    stderr.setEncoding('utf8').on('data', (text: string) => {
      output += text;
      if (output !== 'ok') return;
      // @ts-expect-error The types omit this documented form.
      const both = Duplex.from({ readable: stdout, writable: stdin });
      both.once('close', () => helper.kill());
      resolve(both);
    });
  });
}

/**
 * Tries the pod's IP addresses first, which is cheap, and then its `localhost`, which is what the kubelet uses. Throws
 * RuntimeError `start-failed` with the kubelet's message.
 */
export async function dialSandbox(
  target: ForwardTarget,
  port: number,
  { clock, startAsRoot }: { readonly clock: Clock; readonly startAsRoot?: StartAsRoot },
): Promise<Duplex> {
  const hosts = target.hostNetwork ? ['127.0.0.1', '::1'] : target.ips;
  try {
    return await dialFirst(hosts, port, clock);
  } catch (outside) {
    if (target.hostNetwork) throw connectError(port, outside);
    return dialInside(target.pid, port, startAsRoot).catch((inside: unknown) => {
      throw connectError(port, (inside as NodeJS.ErrnoException).code === 'ENOENT' ? outside : inside);
    });
  }
}

function connectError(port: number, cause: unknown): RuntimeError {
  return new RuntimeError(
    'start-failed',
    `failed to connect to localhost:${port} inside namespace: ${(cause as Error).message}`,
  );
}
