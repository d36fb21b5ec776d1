-- The fast script for queue commits. It deletes given versions of entries, puts leased entries under sequential keys,
-- and reads the last entries under a prefix. It requires an intact topic without ended leases, and has the same effect
-- as commit.lua. The included sections are in common.lua.
--
-- KEYS     state, log, requests (younger generation), requests (older generation), leases, names, due topics,
--          topics with leases; with a broadcaster also the outbox
-- ARGV     topic, request id, digest, known epoch, known revision, retained changes (0: all), idle time in ms (0: never)
--          operation letter of a put: W, or K if the log has no payloads
--          descending range to read: both bounds, limit (0: no read)
--          prefix of the new keys
--          number of deletions; for each: key, version
--          for each put: payload, time to live in ms, lease id
--          mutation headers, if there are any
-- Reply    C(ommitted), head, previous head, page
--          G(eneral): the client must run commit.lua; the topic is unchanged
--
-- This script defines no functions; put.lua explains why.

if #KEYS == 0 then
  return '@incarnation@'
end
local kv, stream, young, request, prefix = KEYS[1], KEYS[2], KEYS[3], ARGV[2], ARGV[12]
local format, match, sub, unpack = string.format, string.match, string.sub, unpack
local deletions = tonumber(ARGV[13])
local putsAt = 14 + 2 * deletions
local puts = math.floor((#ARGV + 1 - putsAt) / 3)
local count = deletions + puts

local stored
if deletions == 0 then
  stored = redis.pcall('HMGET', kv, 'head', 'info')
elseif deletions == 1 then
  stored = redis.pcall('HMGET', kv, 'head', 'info', 'v' .. ARGV[14])
else
  local command = {'HMGET', kv, 'head', 'info'}
  for i = 1, deletions do
    command[4 + i] = 'v' .. ARGV[12 + 2 * i]
  end
  stored = redis.pcall(unpack(command))
end
local head = stored[1]
if not head or not stored[2] then
  return {'G'}
end
local horizon, generation, grace, longestTtl, idle =
  match(stored[2], '^1 @pattern@ (%S+) (%d+) (%d+) @pattern@ (%d+) (%d+) %d$')
if idle ~= ARGV[7] then
  return {'G'} -- the topic has another incarnation or another idle time
end
-- @include admit

local clock = redis.call('TIME')
local time = clock[1] .. format('%03d', clock[2] / 1000)
local now = tonumber(time)
local earliest = redis.pcall('ZRANGE', KEYS[5], '0', deletions, 'WITHSCORES')
if earliest.err or earliest[2] and tonumber(earliest[2]) <= now then
  return {'G'} -- a lease has ended
end

-- Checks the deletions and puts, and collects the body of the log record.
local contents, replaced, deleted = {}, nil, {}
for i = 1, deletions do
  local key, expected = ARGV[12 + 2 * i], ARGV[13 + 2 * i]
  local version, leased = match(stored[2 + i] or '', '^(%S+)( ?)')
  if version ~= expected or leased ~= '' and not earliest[2] then
    return {'G'} -- the check fails, or the lease index is lost
  end
  contents[2 * i - 1], contents[2 * i] = key, ''
  replaced = replaced and replaced .. ' ' .. expected or expected
  deleted[key] = true
end
local due, bytes = nil, 0
for i = 1, puts do
  local at = putsAt + 3 * i - 3
  local ttl = ARGV[at + 1] + 0
  if ttl > longestTtl + 0 then
    return {'G'} -- the topic must store a new longest time to live
  end
  due = due and due < now + ttl and due or now + ttl
  bytes = bytes + #ARGV[at]
  local key = prefix .. format('%019d', revision + deletions + i)
  if deleted[key] then
    return {'G'} -- a plain put has taken the next sequential key
  end
  contents[2 * (deletions + i) - 1] = key
  contents[2 * (deletions + i)] = ARGV[8] == 'W' and ARGV[at] or ''
  replaced = replaced and replaced .. ' 0-0-0000000000000000' or '0-0-0000000000000000'
end
contents[2 * count + 1] = ARGV[putsAt + 3 * puts]

-- Reads the page as it will be after the commit: the new entries sort last, and the deleted entries are left out.
local limit = tonumber(ARGV[11])
local page = {}
if limit > 0 then
  local remaining = limit - puts
  if remaining < 0 then
    return {'G'}
  end
  local names = redis.pcall('ZREVRANGEBYLEX', KEYS[6], ARGV[9], ARGV[10], 'LIMIT', '0', remaining + 1 + deletions)
  if names.err then
    return {'G'}
  end
  local last = names[1]
  if last and sub(prefix, 1, #last) ~= last then
    local number = sub(last, #prefix + 1)
    if sub(last, 1, #prefix) ~= prefix or #number ~= 19 or match(number, '%D')
      or number >= format('%019d', revision + deletions + 1) then
      return {'G'} -- the last key is not sequential, so the new keys may not sort last
    end
  end
  local fields = {'HMGET', kv}
  local found, more = 0, 0
  for i = 1, #names do
    local name = names[i]
    if not deleted[name] then
      if found == remaining then
        more = 1
        break
      end
      found = found + 1
      fields[2 * found + 1], fields[2 * found + 2] = 'v' .. name, 'p' .. name
    end
  end
  page[1], page[2] = false, more
  if found > 0 then
    local entries, at = redis.call(unpack(fields)), 2 + 4 * puts
    for i = 1, found do
      local version, leased, lease = match(entries[2 * i - 1] or '', '^(%S+)( ?%d*) ?(.*)$')
      local content = entries[2 * i]
      if not version or leased ~= '' and not earliest[2] then
        return {'G'}
      end
      bytes = bytes + #content
      page[at + 1], page[at + 2], page[at + 3], page[at + 4] = sub(fields[2 * i + 1], 2), version, content, lease
      at = at + 4
    end
  end
  if bytes > 4194304 then
    return {'G'} -- the page exceeds its size limit
  end
elseif type(redis.pcall('ZCARD', KEYS[6])) ~= 'number' then
  return {'G'}
end

local lastRevision = revision + count
local from = retained > 0 and lastRevision - retained + 1 or 0 -- the first revision to keep in the log
local trims = false
if from > 1 then
  trims = lastRevision % 128 < count
  if not trims and longestTtl ~= '0' and lastRevision % 16 < count then
    local length = redis.pcall('XLEN', stream)
    trims = type(length) == 'number' and length + 1 > retained + 128
  end
end

-- The topic is due when its first remaining lease ends. Without leases, it is due after its idle time.
for i = 1, #earliest, 2 do
  if not deleted[earliest[i]] then
    due = math.min(due or earliest[i + 1], earliest[i + 1])
    break
  end
end
local leased = due ~= nil
if leased then
  due = math.max(due, grace)
elseif idle ~= '0' then
  due = now + idle
end
if type(redis.pcall('ZCARD', KEYS[7])) ~= 'number' or type(redis.pcall('ZCARD', KEYS[8])) ~= 'number' then
  return {'G'}
end
local operations = string.rep('D', deletions) .. string.rep(ARGV[8], puts)
local body1, body2, body3 = cmsgpack.pack(contents), '', ''
-- @include append

-- Entries are added before others are removed. A set that becomes empty is deleted, and in a slot that is migrating Redis
-- refuses to write a key that does not exist.
local state = {'HSET', kv, 'head', version}
if puts > 0 then
  local leases, names = {'ZADD', KEYS[5]}, {'ZADD', KEYS[6]}
  for i = 1, puts do
    local at, position = putsAt + 3 * i - 3, deletions + i
    local key, payload, ttl, lease = contents[2 * position - 1], ARGV[at], ARGV[at + 1], ARGV[at + 2]
    local put = position == count and version
      or epoch .. '-' .. format('%d', revision + position) .. mark .. sub(hex, 2 * position - 1, 2 * position)
    leases[2 * i + 1], leases[2 * i + 2] = format('%.0f', now + ttl), key
    names[2 * i + 1], names[2 * i + 2] = '0', key
    state[4 * i + 1], state[4 * i + 2] = 'v' .. key, put .. ' ' .. ttl .. ' ' .. lease
    state[4 * i + 3], state[4 * i + 4] = 'p' .. key, payload
    if limit > 0 then
      local offset = 2 + 4 * (puts - i)
      page[offset + 1], page[offset + 2], page[offset + 3], page[offset + 4] = key, put, payload, lease
    end
  end
  redis.call(unpack(leases))
  redis.call(unpack(names))
end
if idle ~= '0' then
  local at = #state
  state[at + 1], state[at + 2] = 'used', time
end
redis.call(unpack(state))
if deletions > 0 then
  local fields, leases, names = {'HDEL', kv}, {'ZREM', KEYS[5]}, {'ZREM', KEYS[6]}
  for i = 1, deletions do
    local key = ARGV[12 + 2 * i]
    fields[2 * i + 1], fields[2 * i + 2] = 'v' .. key, 'p' .. key
    leases[2 + i], names[2 + i] = key, key
  end
  redis.call(unpack(fields))
  redis.call(unpack(leases))
  redis.call(unpack(names))
end
if leased then
  redis.call('ZADD', KEYS[8], format('%.0f', due), ARGV[1])
else
  redis.call('ZREM', KEYS[8], ARGV[1])
end
if due then
  redis.call('ZADD', KEYS[7], format('%.0f', due), ARGV[1])
else
  redis.call('ZREM', KEYS[7], ARGV[1])
end
-- @include finish
page[1] = version
return {'C', version, head, page}
