-- Sends an authentication subrequest to a server. The server is reached through one of HAProxy's own listeners, which
-- takes care of endpoints, TLS and limits, and returns a well-formed HTTP/1.1 response. See forward-auth-lines.ts.

local TIMEOUT_SECONDS = 30

local NOT_COPIED = { connection = true, ['content-length'] = true, expect = true, te = true,
  ['transfer-encoding'] = true, upgrade = true }

-- HAProxy numbers the values of a header from 0.
local function add_lines(lines, name, values)
  for index = 0, #values do lines[#lines + 1] = name .. ': ' .. values[index] end
end

local function words_of(txn, variable) return (txn:get_var(variable) or ''):gmatch('%S+') end

-- The client's headers without a body, and those of txn.auth_names with the values in txn.auth_valueN.
local function request_of(txn)
  local method, target = txn:get_var('txn.auth_method'), txn:get_var('txn.auth_target')
  assert(target:find('^/[^%c ]*$'), 'the target of the authentication request is invalid')
  local headers, index = txn.http:req_get_headers(), 0
  for name in words_of(txn, 'txn.auth_names') do
    local value = txn:get_var('txn.auth_value' .. index) or ''
    headers[name], index = value ~= '' and { [0] = value } or nil, index + 1
  end
  local client = txn.sf:src()
  local lines = {
    string.format('PROXY %s %s %s 1 80', client:find(':') and 'TCP6' or 'TCP4', client, client),
    method .. ' ' .. target .. ' HTTP/1.1',
  }
  for name, values in pairs(headers) do
    if not NOT_COPIED[name] then add_lines(lines, name, values) end
  end
  if method == 'POST' or method == 'PUT' or method == 'PATCH' then lines[#lines + 1] = 'content-length: 0' end
  return table.concat(lines, '\r\n') .. '\r\n\r\n'
end

-- Returns the status and the lists of values by header, or nil if the connection ends before the headers do.
local function read_response(socket)
  local status = tonumber((socket:receive('*l') or ''):match('^HTTP/1%.%d (%d%d%d)'))
  local headers = {}
  while status do
    local line = socket:receive('*l')
    if not line then return nil end
    if line == '' and status >= 200 then return status, headers end
    if line == '' then return read_response(socket) end
    local name, value = line:match('^([^:]+):%s*(.*)')
    headers[name:lower()] = headers[name:lower()] or {}
    table.insert(headers[name:lower()], value)
  end
end

-- Sets txn.auth_status last, so that an error on the way leaves the request denied.
core.register_action('forward_auth', { 'http-req' }, function(txn, address)
  local request, socket = request_of(txn), core.tcp()
  socket:settimeout(TIMEOUT_SECONDS)
  local status, headers
  if socket:connect(address) and socket:send(request) then status, headers = read_response(socket) end
  socket:close()
  if not status then return end
  local index = 0
  for name in words_of(txn, 'txn.auth_wanted') do
    if headers[name] then txn:set_var('txn.auth_header' .. index, table.concat(headers[name], ', ')) end
    index = index + 1
  end
  for position, cookie in ipairs(headers['set-cookie'] or {}) do txn:set_var('txn.auth_cookie' .. position, cookie) end
  if headers['www-authenticate'] then txn:set_var('txn.auth_challenge', headers['www-authenticate'][1]) end
  txn:set_var('txn.auth_status', status)
end, 1)
