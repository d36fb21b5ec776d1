-- Reads a consistent snapshot of entries. This script starts with topic.lua.
--
-- ARGV[2..]  a selection
-- Reply      P(age), {head (absent for an unwritten topic), more, then key, version, payload and lease of each entry}

if S.missing and not hasLeftovers() then
  return {'P', {S.absent, 0}}
end
if S.missing then
  local typeError = checkType(S.floor, 'string', 'STRLEN')
  if typeError then
    return typeError
  end
  startHistory(0)
  save(true)
end
local typeError = S.idle > 0 and ARGV[2] ~= 'n' and checkExpiryTypes()
if typeError then
  return typeError
end
local page = ARGV[2] == 'n' and {S.head, 0} or readPage(2)
if next(S.changed) or (S.idle > 0 and ARGV[2] ~= 'n') then
  ignoreMemoryLimit() -- a full server drops idle topics too, so the read must count as a use
  save(true)
end
return {'P', page}
