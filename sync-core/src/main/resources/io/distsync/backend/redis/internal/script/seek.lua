-- Finds the position before the latest changes of a topic. This script starts with topic.lua.
--
-- ARGV[2]  the number of changes
-- Reply    P(osition), position

local typeError = checkType(S.stream, 'stream', 'XLEN')
if typeError then
  return typeError
end
local position, before, wanted = S.missing and S.absent or S.head, '+', tonumber(ARGV[2])
while wanted > 0 do
  local commit = redis.call('XREVRANGE', S.stream, before, '-', 'COUNT', 1)[1]
  if not commit then
    break
  end
  local operations, previous = match(commit[2][2], '^(%a+) %x+ %S+ %d+ (%S+)')
  position, before, wanted = previous or position, '(' .. commit[1], wanted - #(operations or '?')
end
return {'P', position}
