-- The fast script for the commits of an event store. It checks versions, writes entries under given keys and one
-- under a sequential key, and adds to an existing sum. It requires an intact topic whose log has no payloads, and has
-- the same effect as commit.lua. The included sections are in common.lua.
--
-- KEYS     as for queue.lua
-- ARGV     topic, request id, digest, known epoch, known revision, retained changes (0: all)
--          prefix and value of the sequential entry, key of the sum, addend
--          four MessagePack arrays in one argument:
--            the version fields to read: one for each check, then one for each put
--            the version that each check expects (empty: absent)
--            for each put: version field, a placeholder, payload field, a placeholder
--            for each put: score, key
--          the start of the MessagePack body of the log record, up to the sequential entry
--          the value of each put
-- Reply    C(ommitted), head, previous head, the replaced versions with spaces between them, sum
--          X (conflict), head, {index from 0, version, payload, lease} for each failed check, {}
--          G(eneral): the client must run commit.lua; the topic is unchanged
--
-- The client prepares the arguments of each command, so the script creates only one string for each entry.

if #KEYS == 0 then
  return '@incarnation@'
end
local kv, stream, young, names, request, sumKey = KEYS[1], KEYS[2], KEYS[3], KEYS[6], ARGV[2], ARGV[9]
local find, format, match, sub, unpack = string.find, string.format, string.match, string.sub, unpack

local stored = redis.pcall('HMGET', kv, 'head', 'info', 'v' .. sumKey, 'p' .. sumKey, 'retention')
local head, sumVersion = stored[1], stored[3]
local horizon, generation, longestTtl = match(stored[2] or '', '^1 @pattern@ (%S+) (%d+) %d+ @pattern@ (%d+) 0 %d$')
if not head or not horizon or not sumVersion or find(sumVersion, ' ') or not match(stored[4] or '', '^%d+$') then
  return {'G'} -- the topic has another incarnation or an idle time, or the sum is missing, leased or malformed
elseif stored[5] ~= ARGV[6] then
  return {'G'} -- the topic has another retention
end
-- @include admit

local fields, expected, state, members = cmsgpack.unpack(ARGV[11])
local puts = #members / 2
local count = puts + 2
local sequential = ARGV[7] .. format('%019d', revision + puts + 1)

local found, failed = redis.call('HMGET', kv, 'v' .. sequential, unpack(fields)), nil
for i = 1, #expected do
  local actual = found[i + 1] or ''
  if actual ~= expected[i] then
    if find(actual, ' ') then
      return {'G'} -- the entry has a lease
    end
    failed = failed or {}
    failed[#failed + 1] = actual == '' and {i - 1}
      or {i - 1, actual, redis.call('HGET', kv, 'p' .. sub(fields[i], 2)), ''}
  end
end
if failed then
  return {'X', head, failed, {}}
end
for i = #expected + 2, #found do
  if not found[i] then
    found[i] = '0-0-0000000000000000'
  elseif find(found[i], ' ') then
    return {'G'} -- the entry has a lease
  end
end
local sum = stored[4] + ARGV[10]
if found[1] or sum > 9007199254740991 or type(redis.pcall('ZCARD', names)) ~= 'number' then
  return {'G'}
end
sumList = format('%.0f', sum)

local from = retained > 0 and revision + count - retained + 1 or 0 -- the first revision to keep in the log
local trims = from > 1 and (revision + count) % 128 < count
local clock = redis.call('TIME')
local time = clock[1] .. format('%03d', clock[2] / 1000)
local operations = string.rep('K', count)
local replaced = table.concat(found, ' ', #expected + 2) .. ' 0-0-0000000000000000 ' .. sumVersion
local body1, body2, body3 = ARGV[12], cmsgpack.pack(sequential, '', sumKey, ''), ''
-- @include append

local versionFormat = epoch .. '-%d' .. mark .. '%02x'
for i = 1, puts do
  state[4 * i - 2], state[4 * i] = format(versionFormat, revision + i, i - 1), ARGV[12 + i]
end
redis.call('ZADD', names, '0', sequential, unpack(members))
redis.call('HSET', kv, 'head', version, 'v' .. sumKey, version, 'p' .. sumKey, sumList,
  'v' .. sequential, format(versionFormat, revision + puts + 1, puts), 'p' .. sequential, ARGV[8], unpack(state))
-- @include confirm
-- @include finish
return {'C', version, head, replaced, sumList}
