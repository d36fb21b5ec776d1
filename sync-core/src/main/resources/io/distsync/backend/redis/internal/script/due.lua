-- Lists the topics that are due for a sweep, oldest first. Topics with ended leases come first, and other topics follow
-- only if all of those fit. If an index fills the page, the script postpones the listed topics, so that other nodes get
-- the next ones. A postponed topic becomes due again unless it is swept.
--
-- The script also stores when it first ran on this incarnation of the server, because topic.lua starts grace periods at
-- that time. This mark is the last member of the topics with leases: a space and the incarnation, with the time plus
-- 2^52 as its score. It is never due, so earlier releases ignore it.
--
-- KEYS     topics with leases, due topics
-- ARGV     maximum number of topics from each index, postponement in ms
-- Reply    delay of the next call in ms (0: more topics may be due, -1: no topic is scheduled), then the topic names

if #KEYS == 0 then
  return '@incarnation@'
end
local clock = redis.call('TIME')
local now = clock[1] * 1000 + math.floor(clock[2] / 1000)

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

local limit = tonumber(ARGV[1])
local reply, listed = {-1}, {}
for i = 1, #KEYS do
  local topics = redis.call('ZRANGEBYSCORE', KEYS[i], '-inf', string.format('%.0f', now), 'LIMIT', 0, limit)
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
return reply
