-- The fast script for queue commits. It deletes given versions of entries, puts leased entries under sequential keys,
-- and reads the last entries under a prefix. It requires an intact topic without ended leases, and has the same effect
-- as commit.lua. The included sections are in common.lua.
--
-- KEYS     state, log, requests (younger generation), requests (older generation), leases, names, due topics,
--          topics with leases; with a broadcaster also the outbox
-- ARGV     topic, request id, digest, known epoch, known revision, retained changes (0: all), idle time in ms (0: never)
--          operation letters: D for each deletion, then W for each put (K if the log has no payloads)
--          for each deletion: key, version
--          for each put: payload, time to live in ms, lease id
--          if there are puts: prefix of the new keys, prefix to read (empty: no read), number of earlier entries to read
--          mutation headers, if there are any
-- Reply    C(ommitted) with head and previous head in one string; if the read finds earlier entries, also their page
--          G(eneral): the client must run commit.lua; the topic is unchanged
--
-- This script defines no functions; put.lua explains why. Each table starts with room for one entry, because growing a
-- table costs as much as a command. Times are formatted as two integers, which is faster than '%.0f' and fits 32 bits.

local KEYS, ARGV, redis = KEYS, ARGV, redis
local kv, stream, young, request, operations = KEYS[1], KEYS[2], KEYS[3], ARGV[2], ARGV[8]
if not kv then
  return '@incarnation@'
end
local format, match, sub, unpack = string.format, string.match, string.sub, unpack
local count, deletions = #operations, operations == 'W' and 0 or operations == 'D' and 1 or #match(operations, '^D*')
local puts, putsAt = count - deletions, 9 + 2 * deletions
local restAt = putsAt + 3 * puts

local stored
if deletions == 0 then
  stored = redis.pcall('HMGET', kv, 'head', 'info', 'retention')
elseif deletions == 1 then
  stored = redis.pcall('HMGET', kv, 'head', 'info', 'retention', 'v' .. ARGV[9])
else
  local fields = {}
  for i = 1, deletions do
    fields[i] = 'v' .. ARGV[7 + 2 * i]
  end
  stored = redis.pcall('HMGET', kv, 'head', 'info', 'retention', unpack(fields))
end
local head = stored[1]
local horizon, generation, longestTtl, idle =
  match(stored[2] or '', '^1 @pattern@ (%S+) (%d+) %d+ @pattern@ (%d+) (%d+) %d$')
if not head or idle ~= ARGV[7] or stored[3] ~= ARGV[6] then
  return {'G'} -- the topic is missing, or has another incarnation, retention or idle time
end
-- @include admit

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

if #idle > 17 or type(redis.pcall('ZCARD', KEYS[7])) ~= 'number' or type(redis.pcall('ZCARD', KEYS[8])) ~= 'number' then
  return {'G'} -- the idle time is too large to format, or an index has the wrong type
end
local clock = redis.call('TIME')
local time = clock[1] .. sub('00000' .. clock[2], -6, -4)
local now = time + 0
local empty = deletions == 0 and redis.pcall('EXISTS', KEYS[5], KEYS[6]) == 0
local headers = ARGV[puts > 0 and restAt + 3 or restAt]
local plainLock = idle ~= '0' and not headers

-- A request enters the empty queue of a lock. This case and the next one need no tables. In MessagePack, \146 starts an
-- array of two elements and \160 is the empty string.
if plainLock and operations == 'W' and empty and ARGV[10] == longestTtl then
  local key, ends = ARGV[12] .. format('%019d', lastRevision), now + longestTtl
  local due = format('%d%09d', ends / 1e9, ends % 1e9)
  local replaced, body1, body2, body3 = '0-0-0000000000000000', '\146', cmsgpack.pack(key, ARGV[9]), ''
  -- @include append
  redis.call('ZADD', KEYS[5], due, key)
  redis.call('ZADD', KEYS[6], '0', key)
  redis.call('HSET', kv, 'head', version, 'used', time, 'confirmed', version,
    'v' .. key, version .. ' ' .. longestTtl .. ' ' .. ARGV[11], 'p' .. key, ARGV[9])
  redis.call('ZADD', KEYS[8], due, ARGV[1])
  redis.call('ZADD', KEYS[7], due, ARGV[1])
  -- @include finish
  return 'C ' .. version .. ' ' .. head
end

local earliest = empty and {} or redis.pcall('ZRANGE', KEYS[5], '0', deletions == 1 and '1' or deletions, 'WITHSCORES')
if earliest.err or earliest[2] and earliest[2] + 0 <= now then
  return {'G'} -- a lease has ended
end

-- The only holder leaves the queue of a lock.
if plainLock and operations == 'D' and earliest[1] == ARGV[9] and not earliest[3]
  and string.find(stored[4] or '', ARGV[10], 1, true) == 1 and redis.pcall('ZCARD', KEYS[6]) == 1 then
  local key, due = ARGV[9], now + idle
  local replaced, body1, body2, body3 = ARGV[10], '\146', cmsgpack.pack(key), '\160'
  -- @include append
  redis.call('HSET', kv, 'head', version, 'used', time, 'confirmed', version)
  redis.call('HDEL', kv, 'v' .. key, 'p' .. key)
  redis.call('ZREM', KEYS[5], key)
  redis.call('ZREM', KEYS[6], key)
  redis.call('ZREM', KEYS[8], ARGV[1])
  redis.call('ZADD', KEYS[7], format('%d%09d', due / 1e9, due % 1e9), ARGV[1])
  -- @include finish
  return 'C ' .. version .. ' ' .. head
end

-- Checks the deletions and puts, and collects the body of the log record.
local contents, replaced, deleted = {'', ''}, nil, {}
for i = 1, deletions do
  local key, expected, field = ARGV[7 + 2 * i], ARGV[8 + 2 * i], stored[3 + i] or ''
  if field ~= expected and not (earliest[2] and sub(field, 1, #expected + 1) == expected .. ' ') then
    return {'G'} -- the check fails, or the lease index is lost
  end
  contents[2 * i - 1], contents[2 * i] = key, ''
  replaced = replaced and replaced .. ' ' .. expected or expected
  deleted[key] = true
end
local prefix, due, bytes = ARGV[restAt], nil, 0
for i = 1, puts do
  local at, position = putsAt + 3 * i - 3, deletions + i
  local ttl = ARGV[at + 1] + 0
  if ARGV[at + 1] ~= longestTtl and ttl > longestTtl + 0
    and (longestTtl == '0' or not match(ARGV[at + 2], '^sync%.fixed:')) then
    return {'G'} -- the topic must store a new longest time to live
  end
  due = due and due < now + ttl and due or now + ttl
  bytes = bytes + #ARGV[at]
  local key = prefix .. format('%019d', revision + position)
  if deleted[key] then
    return {'G'} -- a plain put has taken the next sequential key
  end
  contents[2 * position - 1], contents[2 * position] = key, sub(operations, -1) == 'W' and ARGV[at] or ''
  replaced = replaced and replaced .. ' 0-0-0000000000000000' or '0-0-0000000000000000'
end
if headers then
  contents[2 * count + 1] = headers
end

-- Reads the entries that precede the new ones after the commit. The client adds the new entries to the page.
local range, page = puts > 0 and ARGV[restAt + 1] or '', nil
if not empty and range ~= '' then
  local limit = ARGV[restAt + 2] + 0
  local names = redis.pcall(
    'ZREVRANGEBYLEX', KEYS[6], '(' .. range .. '\255', '[' .. range, 'LIMIT', '0', format('%d', limit + 1 + deletions))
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
  local fields, found = {'', ''}, 0
  page = {head, 0}
  for i = 1, #names do
    local name = names[i]
    if not deleted[name] then
      if found == limit then
        page[2] = 1
        break
      end
      found = found + 1
      fields[2 * found - 1], fields[2 * found] = 'v' .. name, 'p' .. name
    end
  end
  local entries
  for i = 1, found do
    local n = (i - 1) % 16 * 2 + 1
    if bytes > 4194304 then
      break
    elseif n == 1 then -- reads 16 entries at a time, because large payloads may end the page early
      entries = redis.call('HMGET', kv, unpack(fields, 2 * i - 1, 2 * math.min(i + 15, found)))
    end
    local version, leased, lease = match(entries[n] or '', '^(%S+)( ?%d*) ?(.*)$')
    local content = entries[n + 1]
    if not version or leased ~= '' and not earliest[2] then
      return {'G'}
    end
    bytes = bytes + #content
    page[4 * i - 1], page[4 * i], page[4 * i + 1], page[4 * i + 2] = sub(fields[2 * i], 2), version, content, lease
  end
elseif not empty and type(redis.pcall('ZCARD', KEYS[6])) ~= 'number' then
  return {'G'}
end
if bytes > 4194304 and range ~= '' then
  return {'G'} -- the page exceeds its size limit
end

-- The topic is due when its first remaining lease ends. Without leases, it is due after its idle time.
for i = 1, #earliest, 2 do
  if not deleted[earliest[i]] then
    due = math.min(due or math.huge, earliest[i + 1])
    break
  end
end
local leased = due ~= nil
if not leased and idle ~= '0' then
  due = now + idle
end
local dueText = due and format('%d%09d', due / 1e9, due % 1e9)
local body1, body2, body3 = cmsgpack.pack(contents), '', ''
-- @include append

-- Entries are added before others are removed. A set that becomes empty is deleted, and in a slot that is migrating Redis
-- refuses to write a key that does not exist.
local state = puts > 0 and {'', '', '', ''} or {}
if puts > 0 then
  local leases, names = {'', ''}, {'', ''}
  for i = 1, puts do
    local at, position = putsAt + 3 * i - 3, deletions + i
    local key, ttl = contents[2 * position - 1], ARGV[at + 1]
    local put = position == count and version
      or epoch .. '-' .. format('%d', revision + position) .. mark .. sub(hex, 2 * position - 1, 2 * position)
    local ends = now + ttl
    leases[2 * i - 1], leases[2 * i] = ends == due and dueText or format('%d%09d', ends / 1e9, ends % 1e9), key
    names[2 * i - 1], names[2 * i] = '0', key
    state[4 * i - 3], state[4 * i - 2] = 'v' .. key, put .. ' ' .. ttl .. ' ' .. ARGV[at + 2]
    state[4 * i - 1], state[4 * i] = 'p' .. key, ARGV[at]
  end
  redis.call('ZADD', KEYS[5], unpack(leases))
  redis.call('ZADD', KEYS[6], unpack(names))
end
if longestTtl ~= '0' then
  state[4 * puts + 1], state[4 * puts + 2] = 'confirmed', version
end
if idle == '0' then
  redis.call('HSET', kv, 'head', version, unpack(state))
else
  redis.call('HSET', kv, 'head', version, 'used', time, unpack(state))
end
if deletions > 0 then
  local fields, keys = {'', ''}, {''}
  for i = 1, deletions do
    local key = ARGV[7 + 2 * i]
    fields[2 * i - 1], fields[2 * i], keys[i] = 'v' .. key, 'p' .. key, key
  end
  redis.call('HDEL', kv, unpack(fields))
  redis.call('ZREM', KEYS[5], unpack(keys))
  redis.call('ZREM', KEYS[6], unpack(keys))
end
if leased then
  redis.call('ZADD', KEYS[8], dueText, ARGV[1])
else
  redis.call('ZREM', KEYS[8], ARGV[1])
end
if due then
  redis.call('ZADD', KEYS[7], dueText, ARGV[1])
else
  redis.call('ZREM', KEYS[7], ARGV[1])
end
-- @include finish
local committed = 'C ' .. version .. ' ' .. head
local reply = page and {committed, page} or committed
return reply
