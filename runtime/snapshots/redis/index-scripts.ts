/**
 * The scripts that build and read a type's index (index-members.ts). The hash `:index-state` has these fields:
 * - `at`: the generation and revision that the index reflects. Commits advance it only from the previous revision, so a
 *   write by a release that keeps no index invalidates it.
 * - `build`: the `at` from which it is being built, or '' once it is complete.
 * - `size`: the number of objects.
 */
import { redisScript } from './redis-script.js';

export const INDEX_STATE_FUNCTION = `
local function position(gen, rev)
  return string.format('%.0f %.0f', tonumber(gen), tonumber(rev))
end
-- Returns the fields build and size, unless the index is absent or invalid.
local function indexState(tag, gen, rev)
  local state = redis.call('HMGET', tag .. ':index-state', 'at', 'build', 'size')
  if gen and rev and state[1] == position(gen, rev) then return state[2], tonumber(state[3]) end
end
`;

/** The start of each script below. KEYS[1] is the type's tag. */
const WITH_STATE = `${INDEX_STATE_FUNCTION}
local tag = KEYS[1]
local known = redis.call('HMGET', tag .. ':meta', 'run', 'gen', 'rev')
local build, size = indexState(tag, known[2], known[3])
`;

/** ARGV: the bounds, the most members to return. Returns those members, or null if the index is not complete. */
export const READ_INDEX = redisScript(
  'read-index',
  'reads',
  `${WITH_STATE}
if build ~= '' then return false end
return redis.call('ZRANGE', tag .. ':index', ARGV[1], ARGV[2], 'BYLEX', 'LIMIT', 0, ARGV[3])
`,
);

/** ARGV as for READ_INDEX. Returns [objects of the type, members in the range], or null if the index is not complete. */
export const COUNT_INDEX = redisScript(
  'count-index',
  'reads',
  `${WITH_STATE}
if build ~= '' then return false end
return {size, #redis.call('ZRANGE', tag .. ':index', ARGV[1], ARGV[2], 'BYLEX', 'LIMIT', 0, ARGV[3])}
`,
);

/**
 * Starts a build, or joins the one in progress. From then on, commits update the index. ARGV: run id. Returns [the
 * build, the generation], or null if the index is complete or the type needs a generation bump.
 */
export const BEGIN_INDEX = redisScript(
  'begin-index',
  'writes',
  `${WITH_STATE}
if known[1] ~= ARGV[1] or build == '' then return false end
if not build then
  build = position(known[2], known[3])
  redis.call(redis.acl_check_cmd('UNLINK', tag .. ':index') and 'UNLINK' or 'DEL', tag .. ':index')
  redis.call('HSET', tag .. ':index-state', 'at', build, 'build', build, 'size', 0)
end
return {build, known[2]}
`,
);

/**
 * Adds the objects that still exist. ARGV: run id, what BEGIN_INDEX returned, 1 if this completes the index, and the
 * objects as JSON, each [bucket, key, members]. Returns 0 if the build has ended, or if the store may have lost a part.
 */
export const FILL_INDEX = redisScript(
  'fill-index',
  'writes',
  `${WITH_STATE}
if known[1] ~= ARGV[1] or build ~= ARGV[2] or known[2] ~= ARGV[3] then return 0 end
for _, object in ipairs(cjson.decode(ARGV[5])) do
  if redis.call('HSTRLEN', tag .. object[1], '\\1' .. object[2]) > 0 then
    for i, member in ipairs(object[3]) do
      local added = redis.call('ZADD', tag .. ':index', 0, member)
      if i == 1 then size = size + added end
    end
  end
end
redis.call('HSET', tag .. ':index-state', 'size', size, 'build', ARGV[4] == '1' and '' or build)
return 1
`,
);
