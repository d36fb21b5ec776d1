-- Raises the epoch floor of a slot, which every new epoch exceeds. With a state, the script also makes the next commit
-- of that topic open an epoch. It does so as a restart would: the topic no longer names this incarnation.
--
-- KEYS     epoch floor; optionally the state of a topic
-- ARGV     the new floor
-- Reply    C(ommitted)

if #KEYS == 0 then
  return '@incarnation@'
end
local floor = tonumber(ARGV[1])
if floor > tonumber(redis.call('GET', KEYS[1]) or 0) then
  redis.call('SET', KEYS[1], ARGV[1])
end
if KEYS[2] then
  local stored = redis.call('HMGET', KEYS[2], 'head', 'info')
  local epoch, rest = string.match(stored[1] or '', '^%d+'), string.match(stored[2] or '', '^1 %S+ (.*)$')
  if epoch and rest and tonumber(epoch) <= floor then
    redis.call('HSET', KEYS[2], 'info', '1 none ' .. rest)
  end
end
return {'C'}
