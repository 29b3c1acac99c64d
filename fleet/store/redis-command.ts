/** Runs a command on one of the fleet's Redis servers as the admin user, using redis-cli or valkey-cli. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { redisTool, serverProgram } from '../state/server-programs.js';

const run = promisify(execFile);

/** Returns redis-cli's output. Rejects with a one-line message. */
export async function runRedisCommand(
  directory: FleetDirectory,
  host: string,
  args: readonly string[],
): Promise<string> {
  const { redis } = directory.read().ports;
  const connection = ['-h', host, '-p', String(redis), '--tls', '--cacert', directory.path('ca')];
  const options = { env: { ...process.env, REDISCLI_AUTH: directory.secret('redisAdmin') } };
  try {
    // Without -e, redis-cli exits with 0 after an error reply.
    const flags = ['-e', '--no-auth-warning', '--user', 'troupe.admin'];
    const cli = redisTool(serverProgram(directory.directory, 'redis'), 'cli');
    return (await run(cli, [...connection, ...flags, ...args], options)).stdout;
  } catch (error) {
    const { stdout, stderr, message } = error as Error & { stdout?: string; stderr?: string };
    const reason = `${stderr ?? ''}${stdout ?? ''}`.trim().split('\n').at(-1) || message;
    throw new Error(`Redis command failed at ${host}:${redis}: ${reason}`);
  }
}
