-- Verifies passwords in the formats of Apache and nginx that crypt(3) does not know: apr1, {SHA}, {SSHA} and {PLAIN}.

local ALPHABET = './0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz'
-- The order in which md5crypt writes the bytes of its digest.
local BYTE_ORDER = { { 1, 7, 13 }, { 2, 8, 14 }, { 3, 9, 15 }, { 4, 10, 16 }, { 5, 11, 6 }, { 12 } }
-- The longest password that htpasswd accepts. The limit bounds the work for one request.
local PASSWORD_BYTES_MAX = 256

local function crypt_base64(digest)
  local text = {}
  for _, positions in ipairs(BYTE_ORDER) do
    local bits = 0
    for _, position in ipairs(positions) do bits = bits << 8 | digest:byte(position) end
    for _ = 0, #positions do
      text[#text + 1], bits = ALPHABET:sub(bits % 64 + 1, bits % 64 + 1), bits >> 6
    end
  end
  return table.concat(text)
end

-- Poul-Henning Kamp's md5crypt with Apache's prefix.
local function apr1(md5, password, salt)
  local filler = md5(password .. salt .. password):rep(#password // 16 + 1):sub(1, #password)
  local input, length = password .. '$apr1$' .. salt .. filler, #password
  while length > 0 do
    input, length = input .. (length % 2 == 1 and '\0' or password:sub(1, 1)), length >> 1
  end
  local digest = md5(input)
  for round = 0, 999 do
    local middle = (round % 3 > 0 and salt or '') .. (round % 7 > 0 and password or '')
    digest = md5(round % 2 == 1 and password .. middle .. digest or digest .. middle .. password)
  end
  return '$apr1$' .. salt .. '$' .. crypt_base64(digest)
end

local function is_correct(converters, password, hash)
  local function digest(algorithm, bytes) return converters:digest(bytes, algorithm) end
  -- Comparing digests keeps the time of the comparison independent of the secret.
  local function equal(a, b) return digest('sha256', 'x' .. a) == digest('sha256', 'x' .. b) end
  local scheme, rest = hash:match('^{(%u+)}(.*)')
  if scheme == 'PLAIN' then return equal(password, rest) end
  if scheme then
    local stored = converters:b64dec(rest)
    return equal(digest('sha1', password .. stored:sub(21)), stored:sub(1, 20))
  end
  return equal(apr1(function(bytes) return digest('md5', bytes) end, password, hash:match('^$apr1$([^$]*)')), hash)
end

-- By hash: the digest of the password that matched it, since apr1 takes milliseconds and browsers repeat passwords.
local verified, verified_count, VERIFIED_MAX = {}, 0, 10000

-- Sets txn.logged_in if the client's password matches txn.password_hash.
core.register_action('check_password', { 'http-req' }, function(txn)
  local password, hash = txn.sf:http_auth_pass(), txn:get_var('txn.password_hash')
  if password == '' or #password > PASSWORD_BYTES_MAX then return end
  local fingerprint = txn.sc:digest(hash .. password, 'sha256')
  if fingerprint == '' then return end
  if verified[hash] ~= fingerprint then
    if not is_correct(txn.sc, password, hash) then return end
    if verified_count >= VERIFIED_MAX then verified, verified_count = {}, 0 end
    verified[hash], verified_count = fingerprint, verified_count + 1
  end
  txn:set_var('txn.logged_in', true)
end)
