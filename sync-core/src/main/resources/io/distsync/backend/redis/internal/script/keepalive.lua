-- Renews leases of one topic for their full time to live. This script starts with topic.lua.
--
-- ARGV[2..]  key and lease id of each lease
-- Reply      K, then for each lease 1 (renewed) or 0 (lost)

local reply = {'K'}
local typeError = checkExpiryTypes()
if typeError then
  return typeError
end
for i = 2, #ARGV, 2 do
  local entry = entryOf(ARGV[i])
  if entry.due then
    expire(entry)
  end
  local alive = entry.exists and entry.lease == ARGV[i + 1]
  if alive then
    redis.call('ZADD', S.leases, text(S.now + entry.ttl), entry.key)
  end
  reply[#reply + 1] = alive and 1 or 0
end
if next(S.changed) or not S.missing then
  save(true)
end
return reply
