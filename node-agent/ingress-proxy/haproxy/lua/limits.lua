-- Rate limits, and the size limit of request bodies that do not announce their length.

-- Time is counted in this many steps per permitted request, modulo 2^32, to fit a stick table's slot.
local STEPS, MASK = 100, 0xffffffff

-- A leaky bucket (GCRA), as nginx's `limit_req … nodelay`. The slot holds the time at which the bucket is empty.
-- Sets txn.bucketSLOT to the slot's next value if the request is within the limit; the caller stores it.
core.register_action('take_from_bucket', { 'http-req' }, function(txn, slot, per_minute, burst)
  local steps_per_second = tonumber(per_minute) * STEPS / 60
  local time = core.now()
  local now = (math.floor(time.sec * steps_per_second) + math.floor(time.usec * steps_per_second / 1e6)) & MASK
  local empty_at = txn.f:sc_get_gpt(tonumber(slot), 0) or 0
  local backlog, allowed = (empty_at - now) & MASK, tonumber(burst) * STEPS
  -- Larger values lie in the past. The extra second allows for the clocks of other threads.
  if empty_at == 0 or backlog > allowed + STEPS + steps_per_second then backlog = 0 end
  if backlog <= allowed then txn:set_var('txn.bucket' .. slot, (now + backlog + STEPS) & MASK) end
end, 3)

local BodyLimit = { id = 'limit_body', flags = filter.FLT_CFG_FL_HTX }
BodyLimit.__index = BodyLimit

function BodyLimit:new() return setmetatable({ bytes = 0 }, BodyLimit) end

function BodyLimit:http_headers(txn, message)
  if message:is_resp() then return end
  self.limit = txn:get_var('txn.body_limit')
  if self.limit then filter.register_data_filter(self, message.channel) end
end

-- Closing a connection with unread data resets it, and the client loses the response. So this much more is discarded.
local DISCARDED_BYTES_MAX = 64 * 1024 * 1024

-- The endpoint receives the body up to the limit but never its end, so it sees an aborted request.
function BodyLimit:http_payload(txn, message)
  local bytes = #(message:body() or '')
  self.bytes = self.bytes + bytes
  if self.bytes <= self.limit then return end
  txn:set_var('txn.body_too_large', true)
  -- HAProxy ignores a returned error here, but ends the request for a raised one.
  if message:eom() or self.bytes - self.limit > DISCARDED_BYTES_MAX then error('the request body is too large') end
  if bytes > 0 then message:remove() end
  return 0
end

function BodyLimit:http_end(_, message)
  return not message:is_resp() and self.limit and self.bytes > self.limit and filter.ERROR or filter.CONTINUE
end

core.register_filter('limit_body', BodyLimit, function(class) return class end)
