-- Stores one part of a restored topic. This script starts with topic.lua.
--
-- ARGV[2..]  index of the part, 1 for the last part, idle time in ms (0: never), position, head after the part
--            seven lists in MessagePack, because hosted services limit the number of arguments:
--              for each commit: stream id, log record before its time, log record after its time
--              the fields and values of the entries and of `retention`; the score and key of each entry for the name index
--              for each entry and each removed entry: key, time to live (0: no lease), 1 if the lease is fixed
--              the fields of the removed entries; their keys
--              the fields and tokens of the fences
-- Reply      C(ommitted), 1 if this call applied the part, or 0 if it ignored the part
--            R(ejected), reason
--
-- Until the last part, the field `loading` holds the index of the next part and the head before it. No entry expires
-- meanwhile, because that would move the head.

local index, last, position, head = tonumber(ARGV[2]), ARGV[3] == '1', ARGV[5], ARGV[6]

local expected, loadedHead = match(redis.call('HGET', S.kv, 'loading') or '', '^(%d+) (%S+)$')
if not expected and (S.revision > 0 or S.fenced == '1') then
  return {'C', 0}
end
expected = tonumber(expected or 0)
if index < expected then
  return {'C', 0}
elseif index > expected then
  return {'R', 'the next part to load is ' .. text(expected) .. ', not ' .. ARGV[2]}
end
local typeError = checkType(S.stream, 'stream', 'XLEN') or checkType(S.names, 'zset', 'ZCARD') or checkExpiryTypes()
if typeError then
  return typeError
end
if index > 0 and S.head ~= loadedHead then
  return {'R', 'a node of an earlier release has changed the topic before its last part was loaded'}
elseif index > 0 and position ~= S.head and logLength() > 0 then
  return {'R', 'part ' .. ARGV[2] .. ' starts at ' .. position .. ', but the loaded log ends at ' .. S.head}
end

if index == 0 and (hasLeftovers() or redis.call('EXISTS', S.kv) == 1) then
  redis.call('UNLINK', S.kv, S.stream, S.young, S.old, S.leases, S.names)
end
redis.call('HSET', S.kv, 'loading', text(index + 1) .. ' ' .. head)

local at = 6
local function nextList()
  at = at + 1
  return cmsgpack.unpack(ARGV[at])
end

-- Runs a command with the next list as its arguments. Returns false if the list is empty.
local function applyList(command, key)
  local list = nextList()
  return #list > 0 and redis.call(command, key, unpack(list)) and true
end

local log = nextList()
for i = 1, #log, 3 do
  redis.call('XADD', S.stream, log[i], 'c', log[i + 1] .. text(S.now) .. log[i + 2])
end
applyList('HSET', S.kv)
applyList('ZADD', S.names)
local leases = nextList()
for i = 1, #leases, 3 do
  local ttl = tonumber(leases[i + 1])
  if ttl > 0 then
    redis.call('ZADD', S.leases, text(S.now + ttl), leases[i])
    S.longestTtl = math.max(S.longestTtl, leases[i + 2] == '1' and 1 or ttl)
  elseif S.longestTtl > 0 then
    redis.call('ZREM', S.leases, leases[i])
  end
end
applyList('HDEL', S.kv)
applyList('ZREM', S.names)
if applyList('HSET', S.kv) then
  S.fenced = '1'
end

-- The request memory starts at the head, and the next commit opens an epoch.
S.head, S.horizon = head, match(head, '^%d+%-[1-9]%d*') or '0-0'
S.incarnation, S.idle, S.infoChanged = 'none', last and tonumber(ARGV[4]) or 0, true
S.isConfirmed = true
save(true)
if last then
  redis.call('HSET', S.young, '', string.rep('-', 65)) -- commit.lua explains this field
  redis.call('HDEL', S.kv, 'loading')
elseif S.longestTtl > 0 then
  redis.call('ZREM', S.due, S.topic)
  redis.call('ZREM', S.expiring, S.topic)
end
return {'C', 1}
