/**
 * The fenced commit of one type's batch, as a single Lua script. It checks all entries first, then writes those that
 * passed. Nothing can fail after the first write: every key is read before it is written, which verifies its type, and
 * Redis checks memory before the script starts.
 *
 * KEYS[1] is the type's tag. ARGV:
 * - 1: the run id
 * - 2: if memory is low, the number of bytes by which an update may grow an object, or else -1
 * - 3 to 5: the log's limits on entries, bytes and age (ms)
 * - 6: how long request ids are kept (ask-retention.ts)
 * - 7: the age (ms) above which an object's previous state is saved when it changes
 * - 8: 1 if a key is not in the slot that its hash gives
 * - 9: the batch's tokens and entries, as JSON
 * - 10: the batch's request ids as JSON, or ''
 * - then two for each put and delete: its key with its metadata, and its body
 *
 * An entry is [slot, token index, key or '', bucket, expected revision or -1, kind, guards as [name, value or false,
 * …], the members of the index that it adds or removes, whether the object is terminating].
 *
 * Returns [1] if a different run id is recorded, or else [0, generation, latest revision, log size, outcomes]. An
 * outcome is a revision (0 for a check), ['o'] not owner, ['g', guard index, value found or null] guard failed, ['c',
 * revision found] conflict, or ['f'] full.
 */
import { ASKS_SINCE_FUNCTION } from './ask-retention.js';
import { INDEX_STATE_FUNCTION } from './index-scripts.js';
import { redisScript } from './redis-script.js';

/**
 * The `struct` formats of a log entry's header and of the head stored with each snapshot. redis-rows.ts decodes them.
 */
export const LOG_HEADER = '<BHdd'; // kind, slot, generation, previous revision
export const HEAD = '<Hdd'; // slot, revision, generation
/** Newer releases append the commit time, in ms, to the head. */
const HEAD_AND_TIME = `${HEAD}d`;
const HEAD_BYTES = 18;

/** Room for a deletion timestamp, finalizers, or a pod's final status with its termination messages. */
const TERMINATING_GROWTH_BYTES_MAX = 65_536;

/**
 * The prefix of the hash field that holds an object's head. The head is separate from the body, so that a check need
 * not read the body and a write need not copy it; creating large strings is the main cost in Lua. It is in the same
 * hash, because Redis would store a hash of only small values as a list that is searched linearly.
 */
export const HEAD_MARK = '\u0001';

/**
 * Removes the oldest batches from the log while it exceeds a limit, always keeping the newest. The work per call is
 * bounded, but is at least twice what a commit adds.
 */
const TRIM_FUNCTION = `
local function trim(tag, first, newest, bytes, entriesMax, bytesMax, before)
  local batches, cut, start = tag .. ':batches', first, '-'
  for _ = 1, 32 do
    -- A batch ends where the next begins, so the last one read only tells that.
    local old = redis.call('XRANGE', batches, start, '+', 'COUNT', 5)
    for i = 1, #old - 1 do
      local fields = old[i][2]
      if newest - cut + 1 <= entriesMax and bytes <= bytesMax and tonumber(fields[2]) >= before then
        start = false
        break
      end
      bytes = bytes - tonumber(fields[4])
      start = old[i + 1][1]
      cut = tonumber(string.match(start, '^%d+'))
    end
    if not start or #old < 5 then break end
  end
  if cut > first then
    local id = string.format('%.0f-0', cut)
    redis.call('XTRIM', tag .. ':log', 'MINID', id)
    redis.call('XTRIM', batches, 'MINID', id)
  end
  return cut, bytes
end
`;

export const NOW_FUNCTION = `
local function now()
  local time = redis.call('TIME')
  return tonumber(time[1]) * 1000 + math.floor(tonumber(time[2]) / 1000)
end
`;

const BODY = `
${NOW_FUNCTION}
${TRIM_FUNCTION}
${ASKS_SINCE_FUNCTION}
${INDEX_STATE_FUNCTION}
local tag = KEYS[1]
local known = redis.call('HMGET', tag .. ':meta', 'run', 'gen', 'rev', 'first', 'bytes', 'mixed')
local batch = cjson.decode(ARGV[9])
local tokens, entries = batch[1], batch[2]
local outcomes = {}
if not known[1] then
  for i = 1, #entries do outcomes[i] = {'o'} end
  return {0, 0, 0, 0, outcomes}
end
if known[1] ~= ARGV[1] then return {1} end
local growthMax = tonumber(ARGV[2])
local tight = growthMax >= 0
local gen, rev, first, bytes = tonumber(known[2]), tonumber(known[3]), tonumber(known[4]), tonumber(known[5])

local _, indexSize = indexState(tag, gen, rev)
if indexSize then redis.call('ZSCORE', tag .. ':index', '') end
local function updateIndex(entry, previous)
  for i, member in ipairs(entry[8]) do
    if entry[6] == 'put' then
      local count = redis.call('ZADD', tag .. ':index', 0, member)
      if i == 1 and previous == 0 then indexSize = indexSize + count end
    else
      local count = redis.call('ZREM', tag .. ':index', member)
      if i == 1 then indexSize = indexSize - count end
    end
  end
end

local claims = {}
local function owner(slot)
  if claims[slot] == nil then claims[slot] = redis.call('HGET', tag .. ':claims', slot) end
  return claims[slot]
end

local heads, rows = {}, {}
local function head(entry)
  local key = entry[3]
  local found = heads[key]
  if found == nil then
    local row = redis.call('HGET', tag .. entry[4], '\\1' .. key)
    found = 0
    if row then local _, at = struct.unpack('${HEAD}', row) found = at end
    heads[key], rows[key] = found, row
  end
  return found
end

local function refusal(entry, size)
  if owner(entry[1]) ~= tokens[entry[2] + 1] then return {'o'} end
  local guards = entry[7]
  for g = 1, #guards, 2 do
    local found = redis.call('HGET', tag .. ':guards', guards[g])
    if found ~= guards[g + 1] then return {'g', (g - 1) / 2, found} end
  end
  local key, expected = entry[3], entry[5]
  if key ~= '' and expected >= 0 and head(entry) ~= expected then return {'c', head(entry)} end
  if tight and entry[6] == 'put' then
    local allowed = entry[9] and ${TERMINATING_GROWTH_BYTES_MAX} or growthMax
    if head(entry) == 0 or size > redis.call('HSTRLEN', tag .. entry[4], key) + allowed then return {'f'} end
  end
  return false
end

local argument = 11
local bodies = {}
for i, entry in ipairs(entries) do
  local size = 0
  if entry[6] == 'put' or entry[6] == 'delete' then
    bodies[i] = argument
    size = #ARGV[argument + 1]
    argument = argument + 2
  end
  outcomes[i] = refusal(entry, size)
end

local at
-- What a list that was begun before this commit may still ask for, and the log may have forgotten by then.
local function replaced(entry)
  local row = rows[entry[3]]
  if not row or tight then return false end
  local isSettled = #row <= ${HEAD_BYTES} or at - struct.unpack('<d', row, ${HEAD_BYTES} + 1) > tonumber(ARGV[7])
  if not isSettled and heads[entry[3]] >= first then return false end
  return redis.call('HGET', tag .. entry[4], entry[3])
end

local written, added, start = {}, 0, rev + 1
local revisions = {}
local kinds = {put = 0, delete = 1, marker = 2}
for i, entry in ipairs(entries) do
  local slot, key, kind = entry[1], entry[3], entry[6]
  revisions[i] = ''
  if outcomes[i] then
    -- Refused.
  elseif kind == 'check' then
    outcomes[i] = 0
  elseif key ~= '' and written[key] then
    outcomes[i] = {'c', written[key]}
  else
    at = at or now()
    rev = rev + 1
    outcomes[i] = rev
    local id = string.format('%.0f', rev)
    revisions[i] = id
    added = added + 64 -- About what a row costs beside its bytes.
    if kind == 'marker' then
      redis.call('XADD', tag .. ':log', id, 'h', struct.pack('${LOG_HEADER}', 2, slot, gen, 0), 'k', '', 'b', '')
    else
      local note, body = ARGV[bodies[i]], ARGV[bodies[i] + 1]
      local header = struct.pack('${LOG_HEADER}', kinds[kind], slot, gen, head(entry))
      local before = replaced(entry)
      if before then
        redis.call('XADD', tag .. ':log', id, 'h', header, 'k', note, 'b', body, 'p', rows[key], 'o', before)
        added = added + #before
      else
        redis.call('XADD', tag .. ':log', id, 'h', header, 'k', note, 'b', body)
      end
      if kind == 'put' then
        redis.call('HSET', tag .. entry[4], key, body, '\\1' .. key, struct.pack('${HEAD_AND_TIME}', slot, rev, gen, at))
      else
        redis.call('HDEL', tag .. entry[4], key, '\\1' .. key)
      end
      if indexSize then updateIndex(entry, head(entry)) end
      added = added + #note + #body
      written[key] = rev
    end
  end
end

if rev >= start then
  redis.call('XADD', tag .. ':batches', string.format('%.0f-0', start), 't', string.format('%.0f', at), 'b', added)
  if ARGV[10] ~= '' then
    redis.call('XADD', tag .. ':asks', '*', 'a', ARGV[10], 'r', table.concat(revisions, ','))
    redis.call('XTRIM', tag .. ':asks', 'MINID', asksSince(at, ARGV[6]))
  end
  first, bytes = trim(tag, first, rev, bytes + added, tonumber(ARGV[3]), tonumber(ARGV[4]), at - tonumber(ARGV[5]))
  redis.call('HSET', tag .. ':meta', 'rev', string.format('%.0f', rev), 'first', string.format('%.0f', first),
    'bytes', string.format('%.0f', bytes))
  if indexSize then redis.call('HSET', tag .. ':index-state', 'at', position(gen, rev), 'size', indexSize) end
  if ARGV[8] == '1' and not known[6] then redis.call('HSET', tag .. ':meta', 'mixed', '1') end
end
return {0, gen, rev, bytes, outcomes}
`;

export const COMMIT = redisScript('commit', 'writes', BODY);

/**
 * The same script for a server above maxmemory. Call it with a growth of 0, so that only terminating objects can grow.
 */
export const COMMIT_ABOVE_LIMIT = redisScript('commit-above-limit', 'frees', BODY);

/**
 * KEYS[1]: the type's tag. ARGV: run id, the log's limits on entries, bytes and age, the retention of request ids.
 * Returns the log's size in bytes, or -1 if a different run id is recorded.
 */
export const TRIM = redisScript(
  'trim',
  'frees',
  `
${NOW_FUNCTION}
${TRIM_FUNCTION}
${ASKS_SINCE_FUNCTION}
local tag = KEYS[1]
local known = redis.call('HMGET', tag .. ':meta', 'run', 'rev', 'first', 'bytes')
if known[1] ~= ARGV[1] then return -1 end
local at = now()
local first, bytes = trim(tag, tonumber(known[3]), tonumber(known[2]), tonumber(known[4]),
  tonumber(ARGV[2]), tonumber(ARGV[3]), at - tonumber(ARGV[4]))
if first ~= tonumber(known[3]) then
  redis.call('HSET', tag .. ':meta', 'first', string.format('%.0f', first), 'bytes', string.format('%.0f', bytes))
end
redis.call('XTRIM', tag .. ':asks', 'MINID', asksSince(at, ARGV[5]))
return bytes
`,
);
