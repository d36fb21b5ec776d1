-- Overwrites or evicts cache entries, counts the write and publishes it. cache.lua describes the layout.
-- KEYS: the stripe, then the entries. ARGV: the time to live; for a put also the value and the highest valid position.
-- Returns the position. It is negative if the entries were only deleted, because Redis is full or the put is too late.
local KEYS, ARGV, redis = KEYS, ARGV, redis
local stripe, value = KEYS[1], ARGV[2]
if not stripe then return 0 end

local position = redis.pcall('HINCRBY', stripe, 'position', '1')
local full = type(position) == 'table'
if full then
  -- A full server accepts a deletion, and after it every other command of the script.
  redis.call('HDEL', stripe, '')
  position = redis.call('HINCRBY', stripe, 'position', '1')
end
if position == 1 then
  local time = redis.call('TIME')
  local first = time[1] .. string.format('%06d', time[2])
  redis.call('HSET', stripe, 'position', first, 'floor', first)
  position = tonumber(first)
end

local header = struct.pack('>c1I4d', value and 'V' or 'M', @incarnation@, position)
if full or ARGV[1] == '0' or (value and position > ARGV[3] + 0) then -- tonumber would parse it twice
  redis.call('DEL', unpack(KEYS, 2))
  position = -position
elseif value then
  redis.call('PSETEX', KEYS[2], ARGV[1], header .. value)
else
  for i = 2, #KEYS do redis.call('PSETEX', KEYS[i], ARGV[1], header) end
end
redis.call('@publish@', stripe, header .. (KEYS[3] and table.concat(KEYS, '\n', 2) or KEYS[2]))
return position
