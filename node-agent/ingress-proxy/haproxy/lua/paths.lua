-- Normalizes request paths for routing, and rejects those that a backend could read as another, guarded path.
-- HAProxy continues after an error in an action, so each action reports success in a variable that the caller checks.

-- As in nginx. Encoding triples the length at most, and the result must fit HAProxy's buffers uncut.
local PATH_BYTES_MAX = 8192

local function byte_of(hex) return string.char(tonumber(hex, 16)) end
local function escape_of(byte) return string.format('%%%02X', byte:byte()) end

local function decode(path) return (path:gsub('%%(%x%x)', byte_of)) end

-- Decodes only what means the same in both forms (RFC 3986, section 2.3).
local function decode_unreserved(path)
  return (path:gsub('%%(%x%x)', function(hex) return byte_of(hex):match('[%w._~-]') or '%' .. hex:upper() end))
end

-- Encodes what a path cannot hold, except for the percent sign. It has to agree with canonical-path.ts.
local function encode(path) return (path:gsub("[^%w!$%%&'()*+,./:;=@_~-]", escape_of)) end

local function merge_slashes(path) return (path:gsub('//+', '/')) end

-- The second result is true if the path climbs above the root.
local function resolve_dots(path)
  if not path:find('/.', 1, true) then return path, false end
  local segments, escapes = {}, false
  for segment in path:gmatch('/([^/]*)') do
    if segment == '..' then
      escapes = table.remove(segments) == nil or escapes
    elseif segment ~= '.' then
      segments[#segments + 1] = segment
    end
  end
  if path:find('/%.%.?$') then segments[#segments + 1] = '' end
  return '/' .. table.concat(segments, '/'), escapes
end

-- Sets txn.path to the path as nginx routes it, or leaves it unset for a path that nginx rejects.
-- txn.spelled keeps the client's escapes, such as %2F, for rewrites. It is set only if no segment is a dot segment.
core.register_action('normalize_path', { 'http-req' }, function(txn)
  txn:unset_var('txn.path')
  local raw = txn.sf:path()
  if #raw > PATH_BYTES_MAX or raw:gsub('%%%x%x', ''):find('%', 1, true) or raw:find('%00', 1, true) then
    return
  end
  local decoded = merge_slashes(decode(raw))
  local path, escapes = resolve_dots(decoded)
  if escapes then return end
  if path == decoded then txn:set_var('txn.spelled', encode(merge_slashes(decode_unreserved(raw)))) end
  txn:set_var('txn.path', encode((path:gsub('%%', '%%25'))))
end)

-- Steps that common servers apply to a path. Each server applies its own selection, in its own order.
local STEPS = {
  decode,
  decode_unreserved,
  merge_slashes,
  function(path) return (resolve_dots(path)) end,
  -- IIS, and the URL parser of browsers and Node.js.
  function(path) return (path:gsub('\\', '/')) end,
  -- Servlet containers drop the parameters of each segment.
  function(path) return (path:gsub(';[^/]*', '')) end,
  -- Servers that decode first and then parse again.
  function(path) return (path:gsub('[?#].*', '')) end,
  -- URL parsers read `//name/path` as a host and a path.
  function(path) return path:match('^//+[^/]+(/.*)') or path end,
  -- Windows drops dots and spaces at the end of a name; Spring and Flask trim white space.
  function(path)
    return (path:gsub('[^/]+', function(segment)
      local last = segment:reverse():find('[^%c .\x85\xa0\xc2]')
      return last and segment:sub(segment:find('[^%c ]'), -last) or segment:gsub('[^.]', '')
    end))
  end,
}

-- Limits of the work for one request. A path that exceeds them is rejected.
local READINGS_MAX, READING_BYTES_MAX = 256, 128 * 1024

-- Every path that some sequence of steps turns this one into, or nil if there are too many.
local function readings_of(raw)
  if not raw:find('[^%w/_~.-]') and not raw:find('/[/.]') and not raw:find('%.%f[/\0]') then return { raw } end
  local readings, seen, bytes, index = { raw }, { [raw] = true }, #raw, 1
  while readings[index] do
    for _, step in ipairs(STEPS) do
      local reading = step(readings[index])
      if not seen[reading] then
        seen[reading], readings[#readings + 1], bytes = true, reading, bytes + #reading
        if #readings > READINGS_MAX or bytes > READING_BYTES_MAX then return nil end
      end
    end
    index = index + 1
  end
  return readings
end

local function without_last_slash(path) return path:sub(-1) == '/' and path:sub(1, -2) or path end

-- A lenient server ignores case and a trailing slash, as Express and ASP.NET do. `path` is then in lower case.
-- Returns nil if a pattern takes too long.
local function matches(rule, path, is_lenient)
  if rule.kind == 'regex' then
    local mode = (is_lenient or rule.ignores_case) and 'start_any_case' or 'start'
    rule[mode] = rule[mode] or new_pattern(rule.value, mode, rule.cost)
    local is_match = test_pattern(rule[mode], path)
    if is_match ~= false or not is_lenient or path:sub(-1) ~= '/' then return is_match end
    return test_pattern(rule[mode], without_last_slash(path))
  end
  local value = is_lenient and rule.lower or rule.value
  if rule.kind == 'exact' then
    return path == value or (is_lenient and without_last_slash(path) == without_last_slash(value))
  end
  return value == '/' or path == value or path:sub(1, #value + 1) == value .. '/'
end

-- Whether this path would match a rule whose access rules differ from those of `chosen`.
local function is_guarded_otherwise(chosen, path, is_lenient)
  for _, rule in ipairs(chosen.siblings) do
    local is_match = matches(rule, path, is_lenient)
    if is_match == nil then return true end
    if is_match then
      -- Rules that differ only in case or a trailing slash show that their backends tell the two apart.
      local is_twin = without_last_slash(rule.lower) == without_last_slash(chosen.lower)
      return rule.guard ~= nil and rule.guard ~= chosen.guard and not (is_lenient and is_twin)
    end
  end
  return false
end

local rules_by_id = {}

-- Called by the generated file (path-guards.ts) with the rules of one host, in the order of their precedence.
function register_guarded_host(rules)
  for _, rule in ipairs(rules) do
    rule.siblings, rule.lower, rules_by_id[rule.id] = rules, rule.value:lower(), rule
  end
end

-- Sets txn.unambiguous unless some reading of the path belongs to a rule with other access rules.
core.register_action('check_readings', { 'http-req' }, function(txn)
  local chosen = rules_by_id[txn:get_var('txn.hit'):match('^[^|]*')]
  local raw = txn.sf:path()
  local readings = readings_of(raw)
  if not chosen or not readings then return end
  -- A request for exactly the path of its rule is what the rule's author meant.
  for _, reading in ipairs(raw == chosen.value and {} or readings) do
    local path = encode(reading):gsub('%%%x%x', string.upper)
    if is_guarded_otherwise(chosen, path, false) or is_guarded_otherwise(chosen, path:lower(), true) then return end
  end
  txn:set_var('txn.unambiguous', true)
end)
