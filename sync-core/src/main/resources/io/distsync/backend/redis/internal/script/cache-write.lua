-- Overwrites or evicts cache entries, counts the write and publishes it. cache.lua describes the layout.
-- KEYS: the stripe, then the entries. ARGV: the time to live, and the entry with the position that the sender expects.
-- Returns the position. It is negative if the entries were only deleted, because Redis is full or the put is too late.
-- Returns 0 without any effect if the stripe does not exist.
local KEYS, ARGV, redis, struct = KEYS, ARGV, redis, struct
local stripe, key, lifetime, entry = KEYS[1], KEYS[2], ARGV[1], ARGV[2]
if not stripe then return 0 end

local position, expected = redis.pcall('INCR', stripe), struct.unpack('>d', entry)
if position == expected and lifetime ~= '0' and not KEYS[3] then
  redis.call('PSETEX', key, lifetime, entry)
  redis.call('@publish@', stripe, struct.pack('>dc0', position, key))
  return position
end

local full = type(position) == 'table'
if full then
  -- A full server accepts a deletion, and after it every other command of the script.
  redis.call('DEL', key)
  position = redis.call('INCR', stripe)
end
if position == 1 then
  redis.call('DEL', stripe)
  return 0
end

local packed = struct.pack('>d', position)
if full or lifetime == '0' or (position >= expected + @window@ and entry:sub(9, 9) == 'V') then
  redis.call('DEL', unpack(KEYS, 2))
  position = -position
else
  entry = packed .. entry:sub(9)
  for i = 2, #KEYS do redis.call('PSETEX', KEYS[i], lifetime, entry) end
end
redis.call('@publish@', stripe, packed .. (KEYS[3] and table.concat(KEYS, '\n', 2) or key))
return position
