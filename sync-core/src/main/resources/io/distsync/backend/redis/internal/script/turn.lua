-- Appends, renews or ends a place. The included sections are in places.lua.
--
-- KEYS     places
-- ARGV     topic, id of the place; unless the place ends, also the channel of its node and each key
-- Reply    W(ait): the place does not have the turn
--          P(age), head, then key, version, payload and lease of each entry: the place has the turn
--          R(ead): the place has the turn, and the client must read its entries

local KEY_LIFETIME_MILLIS = '10000'
local MAX_CLOCK_STEP_MILLIS = 100

local queue, id, channel = KEYS[1], ARGV[2], ARGV[3]
if not queue then
  return '@incarnation@'
end

local succeeded, result = pcall(function()
  -- @include places

  local previous = placeOf(id)
  if not channel then
    if previous then
      remove(previous)
    end
    handOver()
    return {'W'}
  end

  local last = redis.call('ZRANGE', queue, '-1', '-1')[1]
  local micros = math.max(now * 1000, last and sub(last, 2, 17) + 1 or 0)
  assert(micros < (now + MAX_CLOCK_STEP_MILLIS) * 1000, 'the clock was set back, so places would expire late')
  local stamp = format('%016.0f', micros)
  local place = {id = id, ticket = previous and previous.ticket or stamp, stamp = stamp, channel = channel,
    keys = previous and previous.keys or {unpack(ARGV, 4)}}
  local scored = {}
  for i, member in ipairs(membersOf(place)) do
    scored[2 * i - 1], scored[2 * i] = '0', member
  end
  redis.call('ZADD', queue, unpack(scored))
  redis.call('PEXPIRE', queue, KEY_LIFETIME_MILLIS)
  if previous then
    redis.call('ZREM', queue, unpack(membersOf(previous), 1, 2))
  end
  places[id] = place
  handOver()
  return hasTurn(place) and (withEntries({'P'}, place, 4194304) or {'R'}) or {'W'}
end)

if not succeeded then
  -- @include drop-places
  error(result, 0)
end
return result
