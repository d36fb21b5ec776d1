-- Counts the entries without those whose leases have ended. This script starts with topic.lua.
--
-- Reply    N(umber), and the number of entries unless a grace period or a restore may keep some of the ended leases

if S.missing then
  return {'N', 0}
end
local typeError = checkType(S.names, 'zset', 'ZCARD') or checkType(S.leases, 'zset', 'ZCARD')
if typeError then
  return typeError
end
-- A binary search, because the permissions of a user need not include ZCOUNT.
local ended, high = 0, redis.call('ZCARD', S.leases)
local middle = 0
while ended < high do
  if tonumber(redis.call('ZRANGE', S.leases, middle, middle, 'WITHSCORES')[2]) <= S.now then
    ended = middle + 1
  else
    high = middle
  end
  middle = math.floor((ended + high) / 2)
end
if ended > 0 and (S.now < S.grace or redis.call('HGET', S.kv, 'loading')) then
  return {'N'}
end
return {'N', redis.call('ZCARD', S.names) + (entryOf('').exists and 1 or 0) - ended}
