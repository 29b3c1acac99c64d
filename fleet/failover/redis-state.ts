/** Parses a Redis server's INFO output and its mark into the state that the failover manager observes. */
import type { TermMarker } from './view.js';
import { NOWHERE } from './nowhere.js';
import type { StoreServerState } from './store-server.js';

/** The Redis key that holds the mark. */
export const MARK_KEY = 'troupe:mark';

type RedisEndpoints = ReadonlyMap<string, { readonly host: string; readonly port: number }>;

/** A replica is up to date if its last acknowledgement is at most this many seconds old. */
const LAG_MAX_S = 1;

export function parseRedisState(info: string, markText: string | null, machines: RedisEndpoints): StoreServerState {
  const fields = new Map(
    info.split('\r\n').flatMap((line): [string, string][] => {
      const colon = line.indexOf(':');
      return colon > 0 ? [[line.slice(0, colon), line.slice(colon + 1)]] : [];
    }),
  );
  const mark = markText === null ? undefined : (JSON.parse(markText) as TermMarker);
  const stream = fields.get('master_replid') ?? '';
  // A replica of a newly promoted primary has the old replication ID as its secondary ID.
  const isInStream = mark !== undefined && [stream, fields.get('master_replid2')].includes(mark.stream);
  const host = fields.get('master_host');
  return {
    role: fields.get('role') === 'master' ? 'master' : 'follower',
    follows:
      host === undefined || fields.get('master_port') === String(NOWHERE.port)
        ? undefined
        : (nameOf(machines, host) ?? host),
    stream,
    followers: [...fields].flatMap(([name, text]) => (/^slave\d+$/.test(name) ? followerIn(text, machines) : [])),
    isGuarded: fields.has('min_slaves_good_slaves'),
    isOnDisk:
      fields.get('aof_rewrite_in_progress') === '0' &&
      fields.get('aof_rewrite_scheduled') === '0' &&
      fields.get('aof_last_bgrewrite_status') === 'ok',
    mark,
    offset: isInStream ? Number(fields.get('master_repl_offset')) : undefined,
  };
}

/** `ip=10.0.0.2,port=6379,state=online,offset=1234,lag=0` */
function followerIn(text: string, machines: RedisEndpoints): string[] {
  const { ip = '', state, offset, lag } = Object.fromEntries(text.split(',').map((pair) => pair.split('=')));
  const name = nameOf(machines, ip);
  const isCurrent = state === 'online' && Number(offset) > 0 && Number(lag) <= LAG_MAX_S;
  return name !== undefined && isCurrent ? [name] : [];
}

const nameOf = (machines: RedisEndpoints, host: string): string | undefined =>
  [...machines].find(([, endpoint]) => endpoint.host === host)?.[0];
