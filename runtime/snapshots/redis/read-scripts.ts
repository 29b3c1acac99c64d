/**
 * Scripts for reads that must be atomic or limited by size. They write nothing, so gateways can run them without write
 * permission.
 */
import { ASKS_SINCE_FUNCTION } from './ask-retention.js';
import { HEAD, LOG_HEADER, NOW_FUNCTION } from './commit-script.js';
import { redisScript } from './redis-script.js';

/** Fails if the type has moved away (move-scripts.ts). Otherwise a process with an outdated map would see it as empty. */
const UNLESS_MOVED = `
local state = redis.call('HGET', KEYS[1] .. ':meta', 'state')
if state == 'gone' or state == 'incoming' then return redis.error_reply('TRYAGAIN the type has moved to another server') end`;

/**
 * KEYS[1]: the type's tag. ARGV: the cursor in the first bucket, the page's limits on entries and bytes, buckets.
 * Returns [buckets finished, cursor in the next, [bucket, [key, body, …], [head, …]], …]. A key may appear twice if its
 * bucket is being resized.
 */
export const PAGE = redisScript(
  'page',
  'reads',
  `${UNLESS_MOVED}
local cursor, entriesMax, bytesMax = ARGV[1], tonumber(ARGV[2]), tonumber(ARGV[3])
local done, entries, bytes = 0, 0, 0
local answer = {0, '0'}
while 3 + done < #ARGV and entries < entriesMax and bytes < bytesMax do
  local bucket = ARGV[4 + done]
  local mean = entries > 0 and bytes / entries or bytesMax / 8
  local count = math.max(1, math.min(entriesMax - entries, math.floor((bytesMax - bytes) / math.max(mean, 1))))
  local found = redis.call('HSCAN', KEYS[1] .. ':s:' .. bucket, cursor, 'COUNT', count)
  local items, keys, fields = {}, {}, found[2]
  cursor = found[1]
  for i = 1, #fields, 2 do
    if string.byte(fields[i]) ~= 1 then
      keys[#keys + 1] = fields[i]
      items[#items + 1] = fields[i]
      items[#items + 1] = fields[i + 1]
      bytes = bytes + #fields[i + 1]
    end
  end
  entries = entries + #keys
  if #keys > 0 then
    for i, key in ipairs(keys) do keys[i] = '\\1' .. key end
    answer[#answer + 1] = {bucket, items, redis.call('HMGET', KEYS[1] .. ':s:' .. bucket, unpack(keys))}
  end
  if cursor == '0' then done = done + 1 end
end
answer[1], answer[2] = done, cursor
return answer
`,
);

/**
 * KEYS[1]: the type's tag. ARGV: the page's limit on bytes, then each object's bucket and key. Returns [keys read, key,
 * body, head, …], without the objects that do not exist.
 */
export const READ_OBJECTS = redisScript(
  'read-objects',
  'reads',
  `${UNLESS_MOVED}
local answer, bytesLeft = {0}, tonumber(ARGV[1])
for i = 2, #ARGV, 2 do
  if bytesLeft <= 0 then break end
  local key = ARGV[i + 1]
  local row = redis.call('HMGET', KEYS[1] .. ARGV[i], key, '\\1' .. key)
  answer[1] = answer[1] + 1
  if row[1] and row[2] then
    answer[#answer + 1], answer[#answer + 2], answer[#answer + 3] = key, row[1], row[2]
    bytesLeft = bytesLeft - #row[1]
  end
end
return answer
`,
);

/**
 * KEYS[1]: the type's tag. ARGV: the revision after which to read, the limits on entries and bytes (the last entry may
 * exceed the latter). Returns [1, oldest revision] if the log starts later, or else [0, latest revision, entry, …].
 */
export const READ_LOG = redisScript(
  'read-log',
  'reads',
  `${UNLESS_MOVED}
local known = redis.call('HMGET', KEYS[1] .. ':meta', 'rev', 'first')
if not known[1] then return {0, 0} end
local from, left, bytesLeft = tonumber(ARGV[1]), tonumber(ARGV[2]), tonumber(ARGV[3])
local newest = tonumber(known[1])
if newest > 0 and from + 1 < tonumber(known[2]) then return {1, tonumber(known[2])} end
local answer = {0, newest}
while left > 0 and bytesLeft > 0 do
  local found = redis.call('XRANGE', KEYS[1] .. ':log', string.format('%.0f-0', from + 1), '+', 'COUNT', math.min(left, 32))
  for _, entry in ipairs(found) do
    if bytesLeft <= 0 then break end
    entry[2][7] = nil -- An answer ends there: what was replaced is for READ_PAST.
    answer[#answer + 1] = entry
    bytesLeft = bytesLeft - #entry[2][6]
    left = left - 1
    from = from + 1
  end
  if #found < 32 then break end
end
return answer
`,
);

/**
 * Reads earlier states, either from the log entry that replaced the object or from the object's own entry.
 *
 * KEYS[1]: the type's tag. ARGV: the revision whose state is wanted, the revision after which to read, the limits on
 * entries and bytes (the last object may exceed the latter). Returns [1] if a state is no longer available. Otherwise
 * returns [0, last revision read, its generation], both 0 if none was, followed by key, head and body for each changed
 * object. Head and body are empty if the object did not exist.
 */
export const READ_PAST = redisScript(
  'read-past',
  'reads',
  `${UNLESS_MOVED}
local known = redis.call('HMGET', KEYS[1] .. ':meta', 'rev', 'first')
if not known[1] then return {0, 0, 0} end
local at, from, left, bytesLeft = tonumber(ARGV[1]), tonumber(ARGV[2]), tonumber(ARGV[3]), tonumber(ARGV[4])
if from + 1 < tonumber(known[2]) then return {1} end
local answer = {0, 0, 0}
local function add(key, head, body)
  answer[#answer + 1], answer[#answer + 2], answer[#answer + 3] = key, head, body
  bytesLeft = bytesLeft - #body
end
while left > 0 and bytesLeft > 0 do
  local found = redis.call('XRANGE', KEYS[1] .. ':log', string.format('%.0f-0', from + 1), '+', 'COUNT', math.min(left, 32))
  for _, entry in ipairs(found) do
    if bytesLeft <= 0 then break end
    local fields = entry[2]
    local kind, _, generation, previous = struct.unpack('${LOG_HEADER}', fields[2])
    if kind ~= 2 and previous <= at then
      local key = string.match(fields[4], '^[^\\n]*')
      if previous == 0 then add(key, '', '')
      elseif fields[10] then add(key, fields[8], fields[10])
      else
        local id = string.format('%.0f-0', previous)
        local before = redis.call('XRANGE', KEYS[1] .. ':log', id, id)[1]
        if not before then return {1} end
        local _, slot, made = struct.unpack('${LOG_HEADER}', before[2][2])
        add(key, struct.pack('${HEAD}', slot, previous, made), before[2][6])
      end
    end
    from = from + 1
    left = left - 1
    answer[2], answer[3] = from, generation
  end
  if #found < 32 then break end
end
return answer
`,
);

/**
 * KEYS[1]: the type's tag. ARGV: the stream id after which to read or '', the ids' retention, the maximum number of
 * batches. Returns stream entries.
 */
export const READ_ASKS = redisScript(
  'read-asks',
  'reads',
  `${UNLESS_MOVED}
${NOW_FUNCTION}
${ASKS_SINCE_FUNCTION}
local since = ARGV[1] ~= '' and '(' .. ARGV[1] or asksSince(now(), ARGV[2])
return redis.call('XRANGE', KEYS[1] .. ':asks', since, '+', 'COUNT', ARGV[3])
`,
);
