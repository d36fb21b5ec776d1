-- Polls, reads, keeps or confirms the commits that await their broadcast. A member is the text "id topic". Its score
-- is the time up to which its sender is known to work on it. Other nodes take it over when that time has long passed.
--
-- KEYS     outbox: the members whose commits are in their logs
--          saved commits: the members whose commits have left their logs (unsent.lua)
--          saved records: the log record of each saved member, their total `bytes`, and the unreported number `lost`
--          surplus index (trim.lua)
--          for a read also the log
-- ARGV     p(oll), minimum age in ms, maximum number of commits to take from each set, 1 if the node can broadcast,
--            the watched member
--          r(ead), topic, the time of the poll that took the commits, ids
--          k(eep), members
--          c(onfirm), members
-- Reply    poll: time, number of waiting commits, number of dropped commits, size and limit in bytes, the watched member
--            or else a new one, the members that the node has taken
--          read: for each of the first ids the record, 0 if the node no longer has the commit, or 1 if this call has
--            found it to be lost

if #KEYS == 0 then
  return '@incarnation@'
end
local KEEP_MILLIS, READ_BYTES, DROPS_PER_POLL = 3000, 262144, 2000
local outbox, saved, records, surplus = KEYS[1], KEYS[2], KEYS[3], KEYS[4]

-- Removes a saved commit, and returns the bytes that it has used.
local function discard(member)
  if redis.call('ZREM', saved, member) == 0 then
    return 0
  end
  -- The permission for HSTRLEN is optional.
  local length = tonumber(redis.pcall('HSTRLEN', records, member)) or #(redis.call('HGET', records, member) or '')
  local bytes = length > 0 and length + 2 * @id-bytes@ or 0
  redis.call('HDEL', records, member)
  if redis.call('ZCARD', saved) == 0 then
    redis.call('HDEL', records, 'bytes')
  else
    redis.call('HSET', records, 'bytes', math.max(0, (redis.call('HGET', records, 'bytes') or 0) - bytes))
  end
  return bytes
end

if ARGV[1] == 'c' then
  if redis.call('ZREM', outbox, unpack(ARGV, 2)) < #ARGV - 1 then
    for i = 2, #ARGV do
      discard(ARGV[i])
    end
  end
  return {0}
end

redis.call('ZREM', outbox, ' ') -- A server that is out of memory refuses only the first write, and never ZREM.
local clock = redis.call('TIME')
local now = clock[1] * 1000 + math.floor(clock[2] / 1000)

local function setScores(key, time, members, first)
  local arguments, score = {}, string.format('%.0f', time)
  for i = first, #members do
    arguments[#arguments + 1] = score
    arguments[#arguments + 1] = members[i]
  end
  if #arguments > 0 then
    redis.call('ZADD', key, 'XX', unpack(arguments))
  end
end

if ARGV[1] == 'k' then
  setScores(outbox, now + KEEP_MILLIS, ARGV, 2)
  setScores(saved, now + KEEP_MILLIS, ARGV, 2)
  return {0}
end

if ARGV[1] == 'r' then
  local reply, bytes, polled = {}, 0, tonumber(ARGV[3])
  for i = 4, #ARGV do
    local member, result = ARGV[i] .. ' ' .. ARGV[2], 0
    local key = tonumber(redis.call('ZSCORE', outbox, member)) == polled and outbox
      or tonumber(redis.call('ZSCORE', saved, member)) == polled and saved
    if key then
      local entry = redis.call('XRANGE', KEYS[5], ARGV[i], ARGV[i])[1]
      result = entry and entry[2][2] or redis.call('HGET', records, member)
      if result then
        setScores(key, now, {member}, 1)
        bytes = bytes + #result
      else
        result = redis.call('ZREM', key, member)
      end
    end
    reply[#reply + 1] = result
    if bytes >= READ_BYTES then
      break
    end
  end
  return reply
end

-- @include outbox-limit
local totals = redis.call('HMGET', records, 'bytes', 'lost')
local size, dropped = (totals[1] or 0) + redis.call('ZCARD', outbox) * @id-bytes@, (totals[2] or 0) + 0
local limit = size > 0 and outboxLimit(size) or @outbox-bytes@
if totals[2] then
  redis.call('HDEL', records, 'lost')
end
if size > limit then
  for _, member in ipairs(redis.call('ZRANGE', saved, 0, DROPS_PER_POLL - 1)) do
    if size <= limit then
      break
    end
    size, dropped = size - discard(member), dropped + 1
  end
  -- A node that can broadcast frees the memory of the ids by sending their commits.
  local capacity = math.floor((ARGV[4] == '1' and @outbox-bytes@ or limit) / @id-bytes@)
  dropped = dropped + redis.call('ZREMRANGEBYRANK', outbox, 0, -1 - capacity)
end

-- The time that the watched member spends here reveals an old backlog. The scores cannot, because senders change them.
local watched = ARGV[5]
if not (redis.call('ZSCORE', outbox, watched) or redis.call('ZSCORE', saved, watched)) then
  watched = nil
end
local reply = {now, 0, dropped, size, limit, ''}
for _, key in ipairs({saved, outbox}) do
  local count = redis.call('ZCARD', key)
  local middle = math.floor(count / 2)
  watched = watched or redis.call('ZRANGE', key, middle, middle)[1]
  local overdue = redis.call(
    'ZRANGEBYSCORE', key, '-inf', string.format('%.0f', now - tonumber(ARGV[2])), 'LIMIT', 0, ARGV[3])
  setScores(key, now, overdue, 1)
  for i = 1, #overdue do
    reply[#reply + 1] = overdue[i]
  end
  reply[2] = reply[2] + count
end
reply[6] = watched or ''
return reply
