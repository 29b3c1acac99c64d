/** A short connection to a Redis server as the admin user. */
import { Redis } from 'ioredis';
import { clientTlsOptions } from '../../bus/dial/client-tls.js';
import type { Endpoint } from '../../bus/dial/proxy.js';
import { BRIEF_CONNECTION, connectWithCause } from '../../runtime/snapshots/redis/brief-connection.js';
import { closeOnAbort, type ProbeTarget, withDeadline } from './probe.js';

export type RedisCall = (command: string, ...args: string[]) => Promise<string | null>;

/** Rejects if the server does not respond, or if `work` has not finished by the deadline. */
export function withRedis<T>(
  { directory, clock, deadlineMs }: ProbeTarget,
  server: Endpoint & { readonly ca?: string | undefined },
  work: (call: RedisCall, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const session = async (signal: AbortSignal): Promise<T> => {
    const redis = new Redis({
      host: server.hostname,
      port: server.port,
      username: 'troupe.admin',
      password: directory.secret('redisAdmin'),
      tls: clientTlsOptions(server.hostname, { ca: server.ca ?? directory.secret('ca') }),
      ...BRIEF_CONNECTION,
    });
    closeOnAbort(signal, () => redis.disconnect());
    await connectWithCause(redis);
    return work((command, ...args) => redis.call(command, ...args) as Promise<string | null>, signal);
  };
  return withDeadline(clock, session, deadlineMs);
}

export const infoField = (info: string, name: string): string | undefined =>
  info
    .split('\r\n')
    .find((line) => line.startsWith(`${name}:`))
    ?.slice(name.length + 1);

/** The addresses of the replicas that count for `min-replicas-to-write`. */
export const acknowledgingReplicas = (info: string): string[] =>
  [...info.matchAll(/^slave\d+:ip=([^,]+),port=\d+,state=online,offset=[1-9]\d*,lag=[012]\b/gm)].map(([, ip]) => ip!);
