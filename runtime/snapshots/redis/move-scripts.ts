/**
 * The scripts that move a type between servers. A copy that is not `serving` records CLOSED_RUN as its run id, so all
 * other scripts treat it like the data of another server process, and no generation bump reopens it.
 */
import { HEAD, LOG_HEADER, NOW_FUNCTION } from './commit-script.js';
import { CLOSED_RUN, VOID_CLAIMS_FUNCTION } from './ownership-scripts.js';
import { BUCKETS } from './redis-keys.js';
import { redisScript } from './redis-script.js';

/** A run id that no server has. */
const DUE_RUN = 'due';

/**
 * KEYS[1]: the type's tag. ARGV: the expected move and state, the new move and state. Returns 1 if it swapped them. A
 * deleted copy keeps its claims and generations, which are small, for readers that have not noticed the move yet.
 */
export const SWAP_MARK = redisScript(
  'swap-mark',
  'frees',
  `${VOID_CLAIMS_FUNCTION}
local tag, meta = KEYS[1], KEYS[1] .. ':meta'
local known = redis.call('HMGET', meta, 'move', 'state')
if (known[1] or '0') ~= ARGV[1] or (known[2] or 'serving') ~= ARGV[2] then return 0 end
local state = ARGV[4]
if state == 'incoming' or state == 'gone' then
  local delete = redis.acl_check_cmd('UNLINK', meta) and 'UNLINK' or 'DEL'
  for bucket = 0, ${BUCKETS - 1} do redis.call(delete, tag .. ':s:' .. bucket) end
  for _, key in ipairs({':log', ':batches', ':asks', ':guards', ':index', ':index-state', ':meta'}) do redis.call(delete, tag .. key) end
elseif state == 'frozen' then
  voidClaims(tag)
end
redis.call('HSET', meta, 'move', ARGV[3], 'state', state)
if state ~= 'serving' then redis.call('HSET', meta, 'run', '${CLOSED_RUN}')
elseif ARGV[2] ~= 'serving' then redis.call('HSET', meta, 'run', '${DUE_RUN}') end
return 1
`,
);

/** KEYS[1]: the type's tag. */
export const REQUIRE_BUMP = redisScript(
  'require-bump',
  'frees',
  `${VOID_CLAIMS_FUNCTION}
local run = redis.call('HGET', KEYS[1] .. ':meta', 'run')
if not run or run == '${CLOSED_RUN}' then return 0 end
redis.call('HSET', KEYS[1] .. ':meta', 'run', '${DUE_RUN}')
voidClaims(KEYS[1])
return 0
`,
);

/** KEYS[1]: the cluster's tag. ARGV: name, the expected bytes or '', the new bytes. Returns 1 if it swapped them. */
export const SWAP_RECORD = redisScript(
  'swap-record',
  'frees',
  `
if (redis.call('HGET', KEYS[1] .. ':records', ARGV[1]) or '') ~= ARGV[2] then return 0 end
redis.call('HSET', KEYS[1] .. ':records', ARGV[1], ARGV[3])
return 1
`,
);

/** The start of each script that fills a copy. ARGV[1] is the move. The script returns 0 if that move has ended. */
const WHILE_INCOMING = `
local tag, meta = KEYS[1], KEYS[1] .. ':meta'
local mark = redis.call('HMGET', meta, 'move', 'state')
if mark[1] ~= ARGV[1] or mark[2] ~= 'incoming' then return 0 end
`;

/** ARGV after the move: commands, each as its name, its key's suffix, the number of further arguments, and those. */
export const FILL = redisScript(
  'fill',
  'writes',
  `${WHILE_INCOMING}
local i = 2
while i <= #ARGV do
  local last = i + 2 + tonumber(ARGV[i + 2])
  redis.call(ARGV[i], tag .. ARGV[i + 1], unpack(ARGV, i + 3, last))
  i = last + 1
end
return 1
`,
);

/**
 * Appends consecutive log entries as one batch. If they do not follow the copy's log, they replace it. ARGV after the
 * move: for each entry its revision, its bucket or '' if the objects already reflect it, the number of its fields and
 * values, and those.
 */
export const FILL_LOG = redisScript(
  'fill-log',
  'writes',
  `${NOW_FUNCTION}${WHILE_INCOMING}
if tonumber(redis.call('HGET', meta, 'rev') or -1) + 1 ~= tonumber(ARGV[2]) then
  redis.call('UNLINK', tag .. ':log', tag .. ':batches')
  redis.call('HSET', meta, 'first', ARGV[2], 'bytes', 0)
end
local i, bytes, revision = 2, 0, nil
while i <= #ARGV do
  local bucket, last = ARGV[i + 1], i + 2 + tonumber(ARGV[i + 2])
  revision = ARGV[i]
  redis.call('XADD', tag .. ':log', revision .. '-0', unpack(ARGV, i + 3, last))
  bytes = bytes + 64
  for value = i + 6, last, 2 do bytes = bytes + #ARGV[value] end
  local kind, slot, generation = struct.unpack('${LOG_HEADER}', ARGV[i + 4])
  local key = string.match(ARGV[i + 6], '^[^\\n]*')
  if bucket ~= '' and kind == 0 then
    local head = struct.pack('${HEAD}', slot, tonumber(revision), generation)
    redis.call('HSET', tag .. bucket, key, ARGV[i + 8], '\\1' .. key, head)
  elseif bucket ~= '' and kind == 1 then
    redis.call('HDEL', tag .. bucket, key, '\\1' .. key)
  end
  i = last + 1
end
redis.call('XADD', tag .. ':batches', ARGV[2] .. '-0', 't', string.format('%.0f', now()), 'b', bytes)
redis.call('HINCRBY', meta, 'bytes', bytes)
redis.call('HSET', meta, 'rev', revision)
return 1
`,
);

/**
 * Reads a stream in pages of bounded size. KEYS[1]: the type's tag. ARGV: the stream's suffix, the id after which to
 * read, the last id, the limits on entries and bytes. Returns [1 if the end was reached, entry, …].
 */
export const READ_STREAM = redisScript(
  'read-stream',
  'reads',
  `
local answer, after, bytesLeft = {0}, ARGV[2], tonumber(ARGV[5])
while #answer <= tonumber(ARGV[4]) and bytesLeft > 0 do
  local found = redis.call('XRANGE', KEYS[1] .. ARGV[1], '(' .. after, ARGV[3], 'COUNT', 8)
  for _, entry in ipairs(found) do
    answer[#answer + 1], after = entry, entry[1]
    for _, value in ipairs(entry[2]) do bytesLeft = bytesLeft - #value end
  end
  if #found < 8 then
    answer[1] = 1
    break
  end
end
return answer
`,
);
