-- Matches users' regular expressions within one budget for each request. PCRE backtracks, and HAProxy's watchdog ends
-- the process if a request keeps a thread busy for two seconds.

-- In characters read, at worst. That takes about a tenth of a second.
local WORK_MAX = 1e8
local WORK_PER_CALL, WORK_PER_STEP, WORK_PER_SECOND = 2000, 32, 2e8

-- HAProxy runs all Lua calls of a request in one coroutine.
local work_by_request = setmetatable({}, { __mode = 'k' })

local function spend(work)
  local request = coroutine.running()
  work_by_request[request] = (work_by_request[request] or 0) + work
  return work_by_request[request] <= WORK_MAX
end

-- `mode` is 'search', or 'start' or 'start_any_case' for a pattern that is anchored at the start.
-- `cost` holds the three terms from pattern-cost.ts.
function new_pattern(source, mode, cost)
  local fixed, linear, square = cost:match('(%d+)_(%d+)_(%d+)')
  -- PCRE's limit applies to each starting position, so a search has to be anchored too.
  local body = mode == 'search' and '(?s:.*?)(?:' .. source .. ')' or source
  return {
    -- template-format.ts repeats a successful match in exactly this form.
    matching = { source = '^(?:' .. body .. ').*' },
    missing = { source = '^(?!' .. body .. ')' },
    is_strict = mode ~= 'start_any_case',
    fixed = WORK_PER_STEP + tonumber(fixed),
    linear = tonumber(linear),
    square = tonumber(square),
  }
end

local function holds(pattern, form, steps, text)
  local step = pattern.fixed + (pattern.linear + pattern.square * #text) * #text
  if not spend(WORK_PER_CALL + #text + steps * step) then return end
  if form[steps] == nil then
    local started = os.clock()
    local is_valid, regex = Regex.new('(*LIMIT_MATCH=' .. steps .. ')' .. form.source, pattern.is_strict)
    form[steps] = is_valid and regex
    spend((os.clock() - started) * WORK_PER_SECOND)
  end
  return form[steps] and form[steps]:exec(text)
end

-- Returns nil once the request's budget is spent. HAProxy reports a reached limit as a mismatch, so a mismatch has to
-- be proved by the negated pattern. It does not report the steps taken, so the limit grows and is charged in full.
function test_pattern(pattern, text)
  local steps = 4
  while spend(0) do
    if holds(pattern, pattern.missing, steps, text) then return false end
    if holds(pattern, pattern.matching, steps, text) then return true end
    steps = steps * 4
  end
  return nil
end

local function byte_of(hex) return string.char(tonumber(hex, 16)) end
local patterns = { search = {}, start = {}, start_any_case = {} }

-- Yields 1 or 0. Without a result, as after an error, HAProxy skips the converters that follow.
core.register_converters('matches', function(text, mode, cost, hex)
  patterns[mode][hex] = patterns[mode][hex] or new_pattern(hex:gsub('..', byte_of), mode, cost)
  local is_match = test_pattern(patterns[mode][hex], text)
  if is_match ~= nil then return is_match and 1 or 0 end
end)
