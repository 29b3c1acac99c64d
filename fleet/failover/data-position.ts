/** Reads how far a copy of the store has come, and compares copies. */
import { clusterTag } from '../../runtime/snapshots/redis/redis-keys.js';
import { STORE_MAP_RECORD } from '../../runtime/snapshots/servers/route-when-needed.js';
import type { DataPosition } from './view.js';

/**
 * Adds up the counters that acknowledged writes raise: each type's revision and generation, the format, the records,
 * and the version of the store map. Claims and guards are left out, because hosts set them again after a restart.
 */
const SCRIPT = `
local tag, cluster = KEYS[1], ARGV[1]
local map = redis.call('HGET', tag .. ':records', '${STORE_MAP_RECORD}')
local moves, writes = 0, redis.call('HLEN', tag .. ':records') + (map and cjson.decode(map).version or 0)
writes = writes + (tonumber(redis.call('HGET', tag .. ':cluster', 'format')) or 0)
for _, name in ipairs(redis.call('SMEMBERS', tag .. ':types')) do
  local resource, group = string.match(name, '^([^.]*)%.?(.*)$')
  local meta = '{' .. cluster .. '/' .. group .. '/' .. resource .. '}:meta'
  local found = redis.call('HMGET', meta, 'rev', 'gen', 'move', 'state')
  local isMoving = found[4] == 'frozen' or found[4] == 'incoming'
  moves = moves + 2 * (tonumber(found[3]) or 0) - (isMoving and 1 or 0)
  writes = writes + (tonumber(found[1]) or 0) + (tonumber(found[2]) or 0)
end
return string.format('{"moves":%.0f,"writes":%.0f}', moves, writes)
`;

/** The Redis command that replies with a DataPosition as JSON. It works on replicas. */
export const positionCommand = (cluster: string): readonly [string, ...string[]] => [
  'EVAL_RO',
  SCRIPT,
  '1',
  clusterTag(cluster),
  cluster,
];

export interface PositionedCopy {
  readonly term: number;
  readonly position: DataPosition;
}

/** Positive if `a` is newer. A newer term wins: an old primary may have more writes, but never acknowledged them. */
export const compareCopies = (a: PositionedCopy, b: PositionedCopy): number =>
  a.term - b.term || a.position.moves - b.position.moves || a.position.writes - b.position.writes;

/** `copies` must not be empty. Of equal ones, the first is returned. */
export const newestOf = <Copy extends PositionedCopy>(copies: readonly Copy[]): Copy =>
  copies.reduce((newest, copy) => (compareCopies(copy, newest) > 0 ? copy : newest));
