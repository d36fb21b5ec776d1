-- Estimates the size of a log from a few of its commits. It leaves out the two largest samples, so that a rare large
-- value does not stand for many changes. An ACL may forbid MEMORY USAGE. This script starts with topic.lua.
--
-- Reply    E(stimate), number of changes in the log, mean bytes of a change (0: too few samples)

local MAX_SAMPLES, MIN_SAMPLES, OUTLIERS, MAX_BYTES = 16, 4, 2, 2097152

local oldest = eachCommit('XRANGE', '-', '+')()
local changes = oldest and S.revision - select(2, parseVersion(oldest)) + 1 or 0
local wanted, sizes, bytes = math.min(changes, MAX_SAMPLES), {}, 0
for i = 0, wanted - 1 do
  -- Uneven steps keep the samples from following a rhythm of the writes.
  local before = commitBefore(S.revision - math.floor((i + i * 0.618 % 1) * changes / wanted))
  local _, record = eachCommit('XRANGE', before and '(' .. before or '-', '+')()
  if record then
    sizes[#sizes + 1], bytes = #record / math.max(1, #match(record, '^%a*')), bytes + #record
  end
  if bytes > MAX_BYTES and #sizes >= MIN_SAMPLES then
    break
  end
end

table.sort(sizes)
local sum = 0
for i = 1, #sizes - OUTLIERS do
  sum = sum + sizes[i]
end
return {'E', changes, #sizes >= MIN_SAMPLES and math.floor(sum / (#sizes - OUTLIERS)) or 0}
