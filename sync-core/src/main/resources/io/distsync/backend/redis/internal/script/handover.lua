-- The frame of each commit script. If the topic has places, it ends the turns that the commit has used, and hands them
-- over. A failure in that part never changes the outcome of the commit. The included sections are in places.lua.
--
-- Reply    that of the commit script. If keys of the commit have places, two elements precede it: CQ (committed) or
--          XQ (conflict), and these keys.

local function commit()
@body@
end

return function() -- @grouped
local reply = commit()
if not mayHavePlaces then -- @grouped
  return reply -- @grouped
end -- @grouped
-- KEYS has this key only behind a proxy, because a cluster rejects a script with a missing key while its slot migrates.
local queue = KEYS[1] and '@prefix@turns:{' .. ARGV[1] .. '}'
if not queue or redis.pcall('EXISTS', queue) ~= 1 then
  return reply
end

reply = type(reply) == 'table' and reply or {reply}
local outcome = string.sub(reply[1], 1, 1)
if outcome ~= 'C' and outcome ~= 'X' then
  return reply
end

local succeeded, contended = pcall(function()
  -- @include places

  local keys = {}
  -- @include keys-of-@script@

  if outcome == 'C' then
    local sender, used = match(ARGV[2], '^%x+'), {}
    for key in pairs(keys) do
      local place = firstOf(key)
      if place and used[place] == nil then
        used[place] = match(place.id, '^%x+') == sender and hasTurn(place)
      end
    end
    for place, isUsed in pairs(used) do
      if isUsed then
        remove(place)
      end
    end
  end
  handOver()

  local found = {}
  for key in pairs(keys) do
    if firstOf(key) then
      found[#found + 1] = key
    end
  end
  return found
end)

if not succeeded then
  -- @include drop-places
elseif #contended > 0 then
  return {outcome .. 'Q', contended, unpack(reply)}
end
return reply
end -- @grouped
