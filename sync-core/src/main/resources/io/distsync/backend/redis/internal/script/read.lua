-- Reads a consistent snapshot of entries. This script starts with topic.lua.
--
-- ARGV[2..]  a selection, the bytes after which 0 replaces the payloads of keys (KeyRead.java)
--            the allowance for the reply in bytes (0: any size, -1: empty payloads)
-- Reply      P(age), {head (absent for an unwritten topic), more, then key, version, payload and lease of each entry}
--            B(ig), the size of a page that exceeds the allowance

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
local allowance = tonumber(ARGV[#ARGV])
S.omitsPayloads = allowance < 0
local maxBytes = ARGV[2] == 'k' and tonumber(ARGV[#ARGV - 1]) or allowance > 0 and @page-bytes@ or nil
local page = ARGV[2] == 'n' and {S.head, 0} or readPage(2, maxBytes)
if next(S.changed) or (S.idle > 0 and ARGV[2] ~= 'n') then
  ignoreMemoryLimit() -- a full server drops idle topics too, so the read must count as a use
  save(true)
end
if allowance > 0 then
  local size = 0
  for i = 3, #page, 4 do
    local entrySize = #page[i] + (page[i + 2] == 0 and 0 or #page[i + 2]) + #page[i + 3] + @entry-bytes@
    if ARGV[2] == 'r' and i > 3 and size + entrySize > @page-bytes@ then
      page = {page[1], 1, unpack(page, 3, i - 1)}
      break
    end
    size = size + entrySize
  end
  if size > allowance then
    return {'B', size}
  end
end
return {'P', page}
