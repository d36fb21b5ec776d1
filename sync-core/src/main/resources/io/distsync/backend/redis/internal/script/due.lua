-- Lists the topics that are due for a sweep, oldest first. Topics with ended leases come first, and other topics follow
-- only if all of those fit. If an index fills the page, the script postpones the listed topics, so that other nodes get
-- the next ones. A postponed topic becomes due again unless it is swept. A topic whose surplus exceeds its share of the
-- memory is due at once.
--
-- The script also stores when it first ran on this incarnation of the server, because topic.lua starts grace periods at
-- that time. This mark is the last member of the topics with leases: a space and the incarnation, with the time plus
-- 2^52 as its score. It is never due.
--
-- KEYS     topics with leases, due topics, surplus index (trim.lua)
-- ARGV     maximum number of topics from each index, postponement in ms, the bytes that the surplus may have
-- Reply    delay of the next call in ms (0: more topics may be due, -1: no topic is scheduled), then the topic names,
--          then the bytes of the surplus if there is one
--          If leases have ended and the server refuses writes: -2, its error, then the names of these topics

if #KEYS == 0 then
  return '@incarnation@'
end
local clock = redis.call('TIME')
local now = clock[1] * 1000 + math.floor(clock[2] / 1000)

local limit = tonumber(ARGV[1])
local reply, listed = {-1}, {}

local largest = redis.pcall('ZRANGE', KEYS[3], 0, limit, 'WITHSCORES')
if largest[1] == ' ' then
  local dueTopics, total = KEYS[2], -largest[2]
  -- @include is-full
  -- @include surplus-limit
  local unused = surplusLimit(total, isFull, ARGV[3]) - total
  for i = 3, #largest, 2 do
    if -largest[i + 1] > math.max(unused, 0) then
      local topic = string.sub(largest[i], 2)
      reply[#reply + 1], listed[topic] = topic, true
    end
  end
end
if largest[1] then
  reply[1] = 1 -- the memory can run out at any time
end

local MARK_OFFSET, mark = 2 ^ 52, ' @incarnation@'
local last = redis.call('ZRANGE', KEYS[1], -2, -1, 'WITHSCORES')
local oldMark = last[1] and tonumber(last[#last]) >= MARK_OFFSET and last[#last - 1]
local hasTopics = #last > (oldMark and 2 or 0)
-- A server that refuses these writes only starts its grace periods later.
if oldMark and (oldMark ~= mark or not hasTopics) then
  redis.pcall('ZREM', KEYS[1], oldMark)
end
if hasTopics and oldMark ~= mark then
  redis.pcall('ZADD', KEYS[1], string.format('%.0f', MARK_OFFSET + now), mark)
end

for i = 1, largest[1] and 3 or 2 do
  local earliest = i == 3 and '0' or '-inf'
  local topics = redis.call('ZRANGEBYSCORE', KEYS[i], earliest, string.format('%.0f', now), 'LIMIT', 0, limit)
  if i == 1 and topics[1] then
    local refusal = redis.pcall('ZREM', KEYS[1], '') -- has no effect, and a full server accepts it
    refusal = type(refusal) == 'table' and refusal.err or ''
    if string.find(refusal, 'MISCONF', 1, true) or string.find(refusal, 'NOREPLICAS', 1, true) then
      return {-2, refusal, unpack(topics)}
    end
  end
  for j = 1, #topics do
    if not listed[topics[j]] then
      listed[topics[j]] = true
      reply[#reply + 1] = topics[j]
    end
  end
  if #topics == limit then
    redis.call('ZREM', KEYS[i], '') -- has no effect, but a full server refuses only the first write of a script
    for j = 1, limit do
      redis.call('ZADD', KEYS[i], string.format('%.0f', now + ARGV[2]), topics[j])
    end
    reply[1] = 0
    break
  elseif #topics > 0 then
    reply[1] = 1 -- the sweep of these topics decides when they are due again
  end
end
if reply[1] < 0 then
  local next = redis.call('ZRANGE', KEYS[2], 0, 0, 'WITHSCORES')[2]
  reply[1] = next and math.ceil(next - now) or -1
end
if largest[1] == ' ' then
  reply[#reply + 1] = -largest[2]
end
return reply
