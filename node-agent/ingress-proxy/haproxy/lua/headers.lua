-- Request headers with unusual names. CGI, PHP and WSGI read `X_Real_IP` and `X.Real.IP` as `X-Real-IP`.

local PROTECTED = { '^x%-forwarded%-', '^x%-real%-ip$', '^x%-scheme$', '^x%-original%-', '^x%-rewrite%-url$',
  '^ssl%-client%-', '^content%-length$', '^transfer%-encoding$' }

local function is_unusual(name) return name:find('[^%w-]') ~= nil end
local function plain_name(name) return (name:lower():gsub('%W', '-')) end

local function is_protected(name)
  for _, pattern in ipairs(PROTECTED) do
    if plain_name(name):find(pattern) then return true end
  end
  return false
end

local function header_names(txn) return txn.sf:req_hdr_names(':'):gmatch('[^:]+') end

-- Sets txn.valid_names unless a name is not a token. Removes the unusual names that stand for a header that the proxy
-- sets, or all of them if txn.plain_names_only is set.
core.register_action('check_header_names', { 'http-req' }, function(txn)
  local removes_all = txn:get_var('txn.plain_names_only')
  for name in header_names(txn) do
    if name:find("[^%w!#$%%&'*+.^_`|~-]") then return end
    if is_unusual(name) and (removes_all or is_protected(name)) then txn.http:req_del_header(name) end
  end
  txn:set_var('txn.valid_names', true)
end)

-- Removes the unusual spellings of one header, whose name is given in hexadecimal.
core.register_action('remove_aliases', { 'http-req' }, function(txn, hex)
  local wanted = hex:gsub('%x%x', function(byte) return string.char(tonumber(byte, 16)) end)
  for name in header_names(txn) do
    if name ~= wanted and plain_name(name) == plain_name(wanted) then txn.http:req_del_header(name) end
  end
end, 1)
