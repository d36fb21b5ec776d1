-- Finds the position before the latest changes of a topic. This script starts with topic.lua.
--
-- ARGV[2]  the number of changes
-- Reply    P(osition), position

local typeError = checkType(S.stream, 'stream', 'XLEN')
if typeError then
  return typeError
end
local before = commitBefore(S.revision - ARGV[2] + 1)
for _, record in eachCommit('XRANGE', before and '(' .. before or '-', '+') do
  local previous = match(record, '^%a+ %x+ %S+ %d+ (%S+)')
  if previous then
    return {'P', previous}
  end
end
return {'P', S.missing and S.absent or S.head}
