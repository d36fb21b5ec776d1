-- Reads entries as read.lua does, but never creates the topic or restarts its idle time. This script starts with
-- topic.lua.
--
-- ARGV[2..]  size of the payloads at which the page ends, a selection
-- Reply      as for read.lua, then a list with the key and the remaining time in ms of each leased entry

local maxBytes = tonumber(ARGV[2])

-- Reads one key at a time, because large payloads may end the page early.
local function readKeys()
  local page, bytes = {false, 0}, 0
  for i = 5, #ARGV do
    local entry = entryOf(ARGV[i])
    if entry.due then
      expire(entry)
    end
    if entry.exists and bytes >= maxBytes then
      page[2] = 1
      break
    elseif entry.exists then
      local value, n = payload(entry), #page
      page[n + 1], page[n + 2], page[n + 3], page[n + 4] = entry.key, entry.version, value, entry.lease or ''
      bytes = bytes + #value
    end
  end
  page[1] = S.head
  return page
end

if S.missing then
  return {'P', {S.absent, 0}, {}}
end
local page = ARGV[3] == 'r' and readPage(3, maxBytes) or readKeys()
if next(S.changed) then
  save(false)
  if S.idle > 0 and not scheduleLeaseSweep() then
    redis.call('ZADD', S.due, text(S.now), S.topic) -- the sweep finds the end of the idle time
  end
end
local remaining = {}
for i = 3, #page, 4 do
  local entry, n = entryOf(page[i]), #remaining
  if entry.lease then
    remaining[n + 1], remaining[n + 2] = entry.key, math.max(1, entry.deadline - S.now)
  end
end
return {'P', page, remaining}
