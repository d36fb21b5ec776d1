-- The fast script for renewals. It renews unexpired leases of many intact topics in one slot, and has the same effect
-- as keepalive.lua.
--
-- KEYS     due topics, topics with leases; state and leases of each topic
-- ARGV     topic, key and lease id of each lease
-- Reply    K, then for each lease 1 (renewed) or 0 (the client must run keepalive.lua)

if #KEYS == 0 then
  return '@incarnation@'
end
local format, match = string.format, string.match
local clock = redis.call('TIME')
local now = clock[1] * 1000 + math.floor(clock[2] / 1000)
local used = format('%.0f', now)
local usable = type(redis.pcall('ZCARD', KEYS[1])) == 'number' and type(redis.pcall('ZCARD', KEYS[2])) == 'number'
local reply = {'K'}
for i = 1, #ARGV / 3 do
  local kv, leases, key = KEYS[2 * i + 1], KEYS[2 * i + 2], ARGV[3 * i - 1]
  local stored = redis.pcall('HMGET', kv, 'info', 'v' .. key)
  local renewed = 0
  if usable and stored[1] and stored[2] then
    local idle = match(stored[1], '^1 %S+ %S+ %d+ %d+ @pattern@ %d+ (%d+) %d$')
    local ttl, lease = match(stored[2], '^%S+ (%d+) (.*)$')
    local deadline = idle and lease == ARGV[3 * i] and redis.pcall('ZSCORE', leases, key)
    if type(deadline) == 'string' and tonumber(deadline) > now then
      redis.call('ZADD', leases, format('%.0f', now + ttl), key)
      local due = redis.call('ZRANGE', leases, '0', '0', 'WITHSCORES')[2]
      redis.call('ZADD', KEYS[1], due, ARGV[3 * i - 2])
      redis.call('ZADD', KEYS[2], due, ARGV[3 * i - 2])
      if idle ~= '0' then
        redis.call('HSET', kv, 'used', used)
      end
      renewed = 1
    end
  end
  reply[i + 1] = renewed
end
return reply
