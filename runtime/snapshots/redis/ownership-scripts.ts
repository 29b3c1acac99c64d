/**
 * The scripts that change ownership: claims, releases, guards and generation bumps. A claim is stored as its token,
 * `generation.epoch.incarnation`. A released or voided claim gets a leading minus, which preserves the epoch and the
 * last owner. All these scripts may run above maxmemory, because they write little and nothing could be deleted without
 * them.
 */
import { LOG_HEADER, NOW_FUNCTION } from './commit-script.js';
import { INDEX_STATE_FUNCTION } from './index-scripts.js';
import { redisScript } from './redis-script.js';

/** The run id of a type that is being moved, or has moved to another server (move-scripts.ts). */
export const CLOSED_RUN = 'closed';

export const VOID_CLAIMS_FUNCTION = `
local function voidClaims(tag)
  local claims = redis.call('HGETALL', tag .. ':claims')
  for i = 1, #claims, 2 do
    if string.sub(claims[i + 1], 1, 1) ~= '-' then redis.call('HSET', tag .. ':claims', claims[i], '-' .. claims[i + 1]) end
  end
end
`;

/**
 * Initializes a new type. On any server process but the cluster's original one, the type may have existed in lost
 * commits, so it starts at a new generation to avoid reusing resourceVersions.
 */
const INIT_TYPE_FUNCTION = `
local function minutes()
  return math.max(0, math.floor((now() - 1767225600000) / 60000)) -- Since 2026-01-01.
end
local function birth(tag, run, reborn, seen)
  local gen = 0
  if reborn then
    gen = math.max(seen + 1, minutes())
    redis.call('RPUSH', tag .. ':gens', string.format('%.0f 0', gen))
  end
  redis.call('HSET', tag .. ':meta', 'run', run, 'gen', string.format('%.0f', gen), 'rev', '0', 'first', '1', 'bytes', '0')
  return gen
end
`;

/**
 * KEYS[1]: the type's tag. ARGV: run id, incarnation, 1 if this is not the cluster's original server process, 1 to
 * compare tokens, the highest generation seen, then each slot with its expected token ('' for none). Returns [1] if a
 * different run id is recorded, or else [0, slot, token, …] for the granted slots.
 */
export const CLAIM = redisScript(
  'claim',
  'frees',
  `
${NOW_FUNCTION}
${INIT_TYPE_FUNCTION}
local tag = KEYS[1]
local known = redis.call('HMGET', tag .. ':meta', 'run', 'gen', 'rev')
local gen, rev = tonumber(known[2] or 0), tonumber(known[3] or 0)
if not known[1] then gen = birth(tag, ARGV[1], ARGV[3] == '1', tonumber(ARGV[5]))
elseif known[1] ~= ARGV[1] then return {1} end
local answer = {0}
for i = 6, #ARGV, 2 do
  local slot = ARGV[i]
  local found = redis.call('HGET', tag .. ':claims', slot)
  local held = found and string.sub(found, 1, 1) ~= '-' and found or ''
  if ARGV[4] ~= '1' or held == ARGV[i + 1] then
    local epoch = found and tonumber(string.match(found, '^%-?%d+%.(%d+)%.')) or 0
    local token = string.format('%.0f.%.0f.', gen, epoch + 1) .. ARGV[2]
    redis.call('HSET', tag .. ':claims', slot, token)
    answer[#answer + 1] = slot
    answer[#answer + 1] = token
  end
end
if rev == 0 then
  redis.call('XADD', tag .. ':log', '1-0', 'h', struct.pack('${LOG_HEADER}', 2, 0, gen, 0), 'k', '', 'b', '')
  redis.call('XADD', tag .. ':batches', '1-0', 't', string.format('%.0f', now()), 'b', 0)
  redis.call('HSET', tag .. ':meta', 'rev', '1')
end
return answer
`,
);

/** KEYS[1]: the type's tag. ARGV: incarnation, slots. Releases only the slots that the incarnation holds. */
export const RELEASE = redisScript(
  'release',
  'frees',
  `
local claims = KEYS[1] .. ':claims'
for i = 2, #ARGV do
  local found = redis.call('HGET', claims, ARGV[i])
  if found and string.match(found, '^%d+%.%d+%.(.*)$') == ARGV[1] then redis.call('HSET', claims, ARGV[i], '-' .. found) end
end
return 0
`,
);

/**
 * KEYS[1]: the type's tag. ARGV: run id, then for each guard its name, 1 to set or 0 to remove it, and its value.
 * Returns 1 if a different run id is recorded.
 */
export const SET_GUARDS = redisScript(
  'set-guards',
  'frees',
  `
local run = redis.call('HGET', KEYS[1] .. ':meta', 'run')
if run and run ~= ARGV[1] then return 1 end
for i = 2, #ARGV, 3 do
  if ARGV[i + 1] == '1' then redis.call('HSET', KEYS[1] .. ':guards', ARGV[i], ARGV[i + 2])
  else redis.call('HDEL', KEYS[1] .. ':guards', ARGV[i]) end
end
return 0
`,
);

/**
 * KEYS[1]: the type's tag. ARGV: run id, the number of expected guards, then for each its name, 1 if it must exist, and
 * its value; then the guards to write, as for SET_GUARDS. Returns 1 if a different run id is recorded, or 2 if an
 * expected guard differs.
 */
export const SWAP_GUARDS = redisScript(
  'swap-guards',
  'frees',
  `
local run = redis.call('HGET', KEYS[1] .. ':meta', 'run')
if run and run ~= ARGV[1] then return 1 end
local guards, first = KEYS[1] .. ':guards', 3 + 3 * tonumber(ARGV[2])
for i = 3, first - 1, 3 do
  local found = redis.call('HGET', guards, ARGV[i])
  if found ~= (ARGV[i + 1] == '1' and ARGV[i + 2]) then return 2 end
end
for i = first, #ARGV, 3 do
  if ARGV[i + 1] == '1' then redis.call('HSET', guards, ARGV[i], ARGV[i + 2])
  else redis.call('HDEL', guards, ARGV[i]) end
end
return 0
`,
);

/**
 * Bumps a type's store generation, unless this run id is already recorded. KEYS[1]: the type's tag. ARGV: run id, the
 * highest generation seen, the number of generations to keep, 1 if this is not the cluster's original server process.
 */
export const BUMP_GENERATION = redisScript(
  'raise',
  'frees',
  `
${NOW_FUNCTION}
${INIT_TYPE_FUNCTION}
${VOID_CLAIMS_FUNCTION}
${INDEX_STATE_FUNCTION}
local tag = KEYS[1]
local known = redis.call('HMGET', tag .. ':meta', 'run', 'gen', 'rev')
if known[1] == ARGV[1] or known[1] == '${CLOSED_RUN}' then return 0 end
local seen = tonumber(ARGV[2])
if not known[1] then
  if ARGV[4] == '1' then birth(tag, ARGV[1], true, seen) end
  return 0
end
local gen = math.max(math.max(tonumber(known[2]), seen) + 1, minutes())
redis.call('HSET', tag .. ':meta', 'run', ARGV[1], 'gen', string.format('%.0f', gen))
if indexState(tag, known[2], known[3]) then redis.call('HSET', tag .. ':index-state', 'at', position(gen, known[3])) end
voidClaims(tag)
for _, name in ipairs(redis.call('HKEYS', tag .. ':guards')) do
  if string.sub(name, 1, 5) == 'node/' or string.sub(name, 1, 11) == 'auctioneer/' then
    redis.call('HDEL', tag .. ':guards', name)
  end
end
redis.call('RPUSH', tag .. ':gens', string.format('%.0f ', gen) .. known[3])
redis.call('LTRIM', tag .. ':gens', -tonumber(ARGV[3]), -1)
return 1
`,
);
