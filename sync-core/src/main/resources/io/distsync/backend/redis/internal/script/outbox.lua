-- Polls, reads or confirms the commits that await their broadcast. A member is the text "id topic".
--
-- KEYS     outbox: the members whose commits are in their logs, scored by time
--          saved commits: the members whose commits have left their logs (unsent.lua), scored by time
--          saved records: the log record of each saved member, their total `bytes`, and the unreported number `lost`
--          for a read also the log
-- ARGV     p(oll), minimum age in ms, maximum number of commits to list from each set
--          r(ead), id, topic
--          c(onfirm), members
-- Reply    poll: number of waiting commits, number of dropped commits, the overdue members
--          read: 1 if this call has found the commit to be lost, otherwise 0; the record, if it exists

if #KEYS == 0 then
  return '@incarnation@'
end
local outbox, saved, records = KEYS[1], KEYS[2], KEYS[3]

if ARGV[1] == 'r' then
  local member = ARGV[2] .. ' ' .. ARGV[3]
  local entry = redis.call('XRANGE', KEYS[4], ARGV[2], ARGV[2])[1]
  local record = entry and entry[2][2] or redis.call('HGET', records, member)
  return record and {0, record} or {redis.call('ZREM', outbox, member) + redis.call('ZREM', saved, member)}
end

if ARGV[1] == 'c' then
  if redis.call('ZREM', outbox, unpack(ARGV, 2)) < #ARGV - 1 then
    for i = 2, #ARGV do
      local found = redis.call('ZREM', saved, ARGV[i]) == 1 and redis.call('HMGET', records, ARGV[i], 'bytes')
      if found and found[1] then
        redis.call('HDEL', records, ARGV[i])
        redis.call('HSET', records, 'bytes', math.max(0, (found[2] or 0) - #found[1] - 2 * @id-bytes@))
      end
    end
    if redis.call('ZCARD', saved) == 0 then
      redis.call('HDEL', records, 'bytes')
    end
  end
  return {0}
end

-- A poll resets the time of the listed commits, so that other nodes skip them for a while.
local clock = redis.call('TIME')
local now = clock[1] * 1000 + math.floor(clock[2] / 1000)
local lost, capacity = redis.call('HGET', records, 'lost'), @outbox-bytes@ / @id-bytes@
local reply = {0, redis.call('ZREMRANGEBYRANK', outbox, 0, -1 - capacity) + (lost or 0)}
for _, key in ipairs({saved, outbox}) do
  local overdue = redis.call(
    'ZRANGEBYSCORE', key, '-inf', string.format('%.0f', now - tonumber(ARGV[2])), 'LIMIT', 0, ARGV[3])
  for i = 1, #overdue do
    redis.call('ZADD', key, 'XX', string.format('%.0f', now), overdue[i])
    reply[#reply + 1] = overdue[i]
  end
  reply[1] = reply[1] + redis.call('ZCARD', key)
end
if lost then
  redis.call('HDEL', records, 'lost')
end
return reply
