-- Describes a topic, in a time that does not depend on its size. This script starts with topic.lua.
--
-- Reply    D(etails), and unless the topic has neither a change nor a fence: head, oldest readable position, number of
--          entries, bytes (-1: unknown), longest time to live, idle time (0: never), 1 if the log has payloads,
--          the field `retention` (empty: unknown)

local SAMPLED_COMMITS, SAMPLED_LEASES, SAMPLED_ELEMENTS = 8, 16, 100

if S.revision == 0 and S.fenced == '0' then
  return {'D'}
end
local typeError = checkType(S.stream, 'stream', 'XLEN') or checkType(S.names, 'zset', 'ZCARD')
  or checkType(S.leases, 'zset', 'ZCARD')
if typeError then
  return typeError
end
local oldest = redis.call('XRANGE', S.stream, '-', '+', 'COUNT', 1)[1]

-- Returns the letter of a write in the commit, if it has one.
local function writeOf(commit)
  return commit and match(commit[2][2], '^[DX]*([WK])')
end

-- Only writes show whether the log has payloads. Without a write in the sample, it is safe to assume that it has them.
local function logsPayloads()
  local before = '+'
  for _ = 1, SAMPLED_COMMITS do
    local commit = redis.call('XREVRANGE', S.stream, before, '-', 'COUNT', 1)[1]
    if not commit or writeOf(commit) then
      return writeOf(commit) ~= 'K'
    end
    before = '(' .. commit[1]
  end
  return writeOf(oldest) ~= 'K'
end

-- S.longestTtl omits fixed leases, but none of them lasts longer than the lease that ends last.
local function longestLease()
  local last = redis.call('ZRANGE', S.leases, -SAMPLED_LEASES, -1)
  local longest = #last == SAMPLED_LEASES and S.longestTtl or 0
  for i = 1, #last do
    longest = math.max(longest, entryOf(last[i]).ttl or 0)
  end
  return longest
end

local function bytes()
  local sum = 0
  for _, key in ipairs({S.kv, S.stream, S.names}) do
    local size = redis.pcall('MEMORY', 'USAGE', key, 'SAMPLES', SAMPLED_ELEMENTS)
    if type(size) == 'table' then
      return -1 -- the user or the server lacks the command
    end
    sum = sum + (size or 0)
  end
  return sum
end

local entries = redis.call('ZCARD', S.names) + (entryOf('').exists and 1 or 0)
local logStart = oldest and match(oldest[2][2], '^%a+ %x+ %S+ %d+ (%S+)') or S.head
return {'D', S.head, logStart, entries, bytes(), longestLease(), S.idle, logsPayloads() and 1 or 0,
  S.retention or ''}
