-- The operations of a cache, except put and evict (ADR 0025). Times are in milliseconds.
-- KEYS: the stripe, its floors, the entry. ARGV: the operation, the name of the cache, the operation's arguments.
-- Returns {position, granted, token, settling, time to live, value}, or the beginning of that list.
-- The operations position, skip and clear take any number of stripes, each followed by its floors, and return their positions.
--
-- A stripe has two keys without a time to live. If one is lost, the stripe starts again. The first key names the channel
-- and holds the position, which counts the writes. It starts at the time in microseconds, so no position repeats.
-- The second key is the hash of the floors:
--   floor      the first position, or that of the latest clear whose field was removed
--   #CACHE     the position of the last clear of a cache, and the end of its settling time
--
-- An entry is a string that starts with the position of its write, its kind and the incarnation of the server. It
-- counts as absent if another incarnation wrote it. If it precedes the last clear, or the floor for a cache without a
-- field, only its settling time counts.
--   V   a value, which lives as long as the key
--   M   the marker of an eviction, which settles as long as the key lives
--   L   a key that is loading or settling: its deadlines, its token and possibly a value
--
-- A message is a position, followed by keys on separate lines.
local stripe, floors, key, operation = KEYS[1], KEYS[2], KEYS[3], ARGV[1]
if not stripe then return 0 end

local HEADER, HEADER_SIZE = '>dc1I4', 13
local LOAD, LOAD_SIZE = '>dddddB', 41
local MAX_CLEARS, SAMPLE_SIZE = 1000, 8
local INCARNATION = @incarnation@

-- A full server accepts a deletion, and after it every other command of the script.
local function ignoreMemoryLimit()
  redis.call('HDEL', floors, '')
end

-- A server that refuses this deletion refuses evictions too, so its values may be outdated. The call then fails. It must
-- follow all writes that a full server should refuse.
local requireWrites = ignoreMemoryLimit

local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local position, floor, clearSettlesAt

local function openStripe()
  local counter, fields = redis.call('GET', stripe), redis.call('HMGET', floors, 'floor', '#' .. ARGV[2])
  if not counter or not fields[1] then
    counter = time[1] .. string.format('%06d', time[2])
    redis.call('DEL', floors) -- also lifts the memory limit
    redis.call('SET', stripe, counter)
    redis.call('HSET', floors, 'floor', counter)
    fields = {counter}
  end
  position, floor, clearSettlesAt = counter + 0, fields[1] + 0, 0 -- tonumber would parse them twice
  if fields[2] then floor, clearSettlesAt = struct.unpack('>dd', fields[2]) end
end

local function header(kind)
  return struct.pack(HEADER, position, kind, INCARNATION)
end

local function broadcast()
  ignoreMemoryLimit()
  position = redis.call('INCR', stripe)
  redis.call('@publish@', stripe, struct.pack('>dc0', position, key))
end

-- Replaces the field of an old, settled clear with the floor, which applies to all caches. A sample bounds the work.
local function forgetOldClear()
  local size = redis.pcall('HLEN', floors) -- the permissions for this command and the next are optional
  if type(size) ~= 'number' or size - 1 <= MAX_CLEARS then return end
  local sample, oldest, field = redis.pcall('HRANDFIELD', floors, SAMPLE_SIZE, 'WITHVALUES'), position, nil
  for i = 1, #sample, 2 do
    if sample[i] ~= 'floor' then
      local cleared, settlesAt = struct.unpack('>dd', sample[i + 1])
      if cleared < oldest and settlesAt <= now then oldest, field = cleared, sample[i] end
    end
  end
  if not field then return end
  redis.call('HSET', floors, 'floor', string.format('%.0f', math.max(oldest, redis.call('HGET', floors, 'floor') + 0)))
  redis.call('HDEL', floors, field)
end

if operation == 'position' or operation == 'skip' or operation == 'clear' then
  local positions = {}
  for i = 1, #KEYS, 2 do
    stripe, floors = KEYS[i], KEYS[i + 1]
    openStripe()
    if operation == 'skip' then -- the number of positions
      ignoreMemoryLimit()
      position = redis.call('INCRBY', stripe, ARGV[3])
    elseif operation == 'clear' then -- the settling time
      key = stripe .. ':' .. ARGV[2] .. '#'
      broadcast()
      redis.call('HSET', floors, '#' .. ARGV[2], struct.pack('>dd', position, now + ARGV[3]))
      for _ = 1, 2 do forgetOldClear() end -- one more than a clear adds, so an oversized hash shrinks
    end
    positions[#positions + 1] = position
  end
  if operation == 'position' then requireWrites() end
  return positions
end
openStripe()

local value
local expiresAt, settlesAt, token, tokenEndsAt, heldUntil, doomed = 0, 0, 0, 0, 0, 0
local stored = redis.pcall('GET', key)
if type(stored) == 'string' and #stored >= HEADER_SIZE then
  local written, kind, incarnation = struct.unpack(HEADER, stored)
  if incarnation == INCARNATION and written <= position then
    if kind == 'V' then
      value, expiresAt = string.sub(stored, HEADER_SIZE + 1), now + redis.call('PTTL', key)
    elseif kind == 'M' then
      settlesAt = now + redis.call('PTTL', key)
    elseif kind == 'L' and #stored >= HEADER_SIZE + LOAD_SIZE then
      expiresAt, settlesAt, token, tokenEndsAt, heldUntil, doomed = struct.unpack(LOAD, stored, HEADER_SIZE + 1)
      value = string.sub(stored, HEADER_SIZE + LOAD_SIZE + 1)
    end
    if written < floor then expiresAt, tokenEndsAt = 0, 0 end
  end
end

local function dropValue()
  value, expiresAt = nil, 0
end

local function dropToken()
  token, tokenEndsAt, heldUntil, doomed = 0, 0, 0, 0
end

if expiresAt <= now then dropValue() end
if tokenEndsAt <= now then dropToken() end

-- Returns false if the server is full.
local function save()
  local lifetime = math.max(expiresAt, settlesAt, tokenEndsAt) - now
  if lifetime <= 0 then
    redis.call('DEL', key)
    return true
  end
  local record
  if token == 0 and settlesAt <= now then
    record = header('V') .. value
  else
    record = header('L') .. struct.pack(LOAD, expiresAt, settlesAt, token, tokenEndsAt, heldUntil, doomed)
      .. (value or '')
  end
  return not redis.pcall('PSETEX', key, string.format('%d', lifetime), record).err
end

local function reply(granted)
  if value then requireWrites() end
  local settling = math.max(settlesAt, clearSettlesAt) > now
  return {position, granted and 1 or 0, token, settling and 1 or 0, value and expiresAt - now or 0, value}
end

if operation == 'claim' then -- the new token, its lifetime, the hold, whether it is exclusive, the refresh window
  if (value and expiresAt - now > tonumber(ARGV[7])) or heldUntil > now then return reply(false) end
  local previous = token
  if token == 0 or ARGV[6] == '1' then heldUntil = now + ARGV[5] end
  if token == 0 then token = tonumber(ARGV[3]) end
  tokenEndsAt = now + ARGV[4]
  if not save() then token = previous end
  return reply(true)
elseif operation == 'hold' then -- the token, the hold
  if token == tonumber(ARGV[3]) then
    heldUntil = now + ARGV[4]
    ignoreMemoryLimit()
    save()
  end
  return {position}
elseif operation == 'fill' then -- the token, exclusive or not, the time to live, broadcast or not, any value
  local own = token == tonumber(ARGV[3])
  if own and doomed == 0 then
    if value or ARGV[6] == '1' then broadcast() end
    dropToken()
    value, expiresAt = ARGV[7], ARGV[7] and now + ARGV[5] or 0
    if not save() then redis.call('DEL', key) end
    return {position, 1}
  elseif own or (token ~= 0 and not value and ARGV[4] == '1') then
    if own then dropToken() else doomed = 1 end
    ignoreMemoryLimit()
    save()
  end
end
return reply(false)
