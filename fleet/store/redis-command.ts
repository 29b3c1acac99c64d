/** Runs a command on one of the fleet's Redis servers as the admin user, using redis-cli or valkey-cli. */
import { waitFor } from '../../client/wait-for.js';
import { ForegroundClock, sleep } from '../../runtime/process/clock.js';
import { type ProgramError, runProgram } from '../../runtime/programs/run-program.js';
import { dialFirst } from '../../bus/dial/dial-first.js';
import type { StoreEndpoint } from '../../schemas/fleet/machines.js';
import { commandLine } from '../../server/process/command-line.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { redisTool, serverProgram } from '../state/server-programs.js';

/** Longer than a failover. */
const FIND_PRIMARY_MS = 10_000;
const REDIAL_MS = 100;
const QUERY_MAX_MS = 3_000;

/** Like `runRedisCommand`, on whichever of the endpoint's addresses has the primary. */
export async function runOnPrimary(
  directory: FleetDirectory,
  endpoint: StoreEndpoint,
  args: readonly string[],
): Promise<string> {
  return runRedisCommand(directory, await findPrimary(endpoint), args, endpoint.port);
}

async function findPrimary({ hosts, port }: StoreEndpoint): Promise<string> {
  if (hosts.length === 1) return hosts[0]!;
  const signal = AbortSignal.timeout(FIND_PRIMARY_MS);
  const clock = new ForegroundClock();
  const dial = { port, signal, pause: () => sleep(clock, REDIAL_MS) };
  try {
    const wait = { deadlineMs: Infinity, intervalMs: REDIAL_MS, tolerates: () => !signal.aborted };
    const { host, socket } = await waitFor(wait, () => dialFirst(hosts, dial));
    socket.destroy();
    return host;
  } catch (error) {
    throw new Error(
      `no control-plane node serves the store on port ${port} (${hosts.join(', ')}): \`${commandLine('status')}\` shows what the cluster is waiting for`,
      { cause: error },
    );
  }
}

/** Like `runRedisCommand`, for a short reply from a server that may hang. The reply is trimmed. */
export async function queryRedis(directory: FleetDirectory, host: string, args: readonly string[]): Promise<string> {
  return (await runRedisCommand(directory, host, args, undefined, QUERY_MAX_MS)).trim();
}

/** Returns redis-cli's output. Rejects with a one-line message. */
export async function runRedisCommand(
  directory: FleetDirectory,
  host: string,
  args: readonly string[],
  port: number = directory.read().ports.redis,
  timeoutMs = 0,
): Promise<string> {
  const connection = ['-h', host, '-p', String(port), '--tls', '--cacert', directory.path('ca')];
  const options = {
    deadlineMs: timeoutMs || undefined,
    env: { ...process.env, REDISCLI_AUTH: directory.secret('redisAdmin') },
  };
  try {
    // Without -e, redis-cli exits with 0 after an error reply.
    const flags = ['-e', '--no-auth-warning', '--user', 'troupe.admin'];
    const cli = redisTool(serverProgram(directory.directory, 'redis'), 'cli');
    return await runProgram(cli, [...connection, ...flags, ...args], options);
  } catch (error) {
    const { stdout, stderr, message, isTimedOut } = error as Error & Partial<ProgramError>;
    if (isTimedOut) throw new Error(`Redis at ${host}:${port} did not respond within ${timeoutMs / 1000} s`);
    const reason = `${stderr ?? ''}${stdout ?? ''}`.trim().split('\n').at(-1) || message;
    throw new Error(`Redis command failed at ${host}:${port}: ${reason}`);
  }
}
