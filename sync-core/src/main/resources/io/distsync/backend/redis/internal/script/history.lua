-- Reads whole commits from the log after a position, oldest first. The first commit may contain changes up to the
-- position. This script starts with topic.lua.
--
-- ARGV[2..]  epoch, revision and version of the position, maximum number of changes, allowance for the reply in bytes
-- Reply      H(istory), head, stream entries
--            G(one), oldest readable position, head
--            B(ig), the size of a page that exceeds the allowance

local typeError = checkType(S.stream, 'stream', 'XLEN')
if typeError then
  return typeError
end
local after, limit = ARGV[4], tonumber(ARGV[5])
if S.missing then
  return after == S.absent and {'H', S.absent, {}} or {'G', S.absent, S.absent}
end
if after == S.head then
  return {'H', after, {}}
end

local oldest = redis.call('XRANGE', S.stream, '-', '+', 'COUNT', 1)[1]
local logStart = oldest and match(oldest[2][2], '^%a+ %x+ %S+ %d+ (%S+)') or S.head

-- The start of a history is a valid position in any epoch.
local from, id = '-', ARGV[2] .. '-' .. ARGV[3]
if after ~= logStart and not (after == S.absent and select(2, parseVersion(logStart)) == 0) then
  local commit = redis.call('XRANGE', S.stream, id, '+', 'COUNT', 1)[1]
  local operations, hash = match(commit and commit[2][2] or '', '^(%a+) (%x+)')
  local epoch, last = parseVersion(commit and commit[1] or after)
  local index = #(operations or '') - 1 - (last - tonumber(ARGV[3]))
  -- A commit from another kind of store lists its links in place of a hash.
  local link = index >= 0 and hash
    and (#hash > 16 and string.sub(hash, 16 * index + 2, 16 * index + 17) or hash .. format('%02x', index))
  if text(epoch) ~= ARGV[2] or not link or id .. '-' .. link ~= after then
    return {'G', logStart, S.head}
  end
  from = commit[1] == id and '(' .. id or commit[1]
elseif after ~= S.absent then
  from = '(' .. id
end

-- Collects the commits that fit the limit. The first commit is always included, whatever its size.
local commits, changes, bytes = {}, 0, 0
for _, record, commit in eachCommit('XRANGE', from, '+') do
  changes = changes + #(match(record, '^%a+') or '') -- the client skips malformed entries
  if #commits > 0 and (changes > limit or bytes + #record + @entry-bytes@ > @page-bytes@) then
    break
  end
  bytes = bytes + #record + @entry-bytes@
  commits[#commits + 1] = commit
end
return bytes > tonumber(ARGV[6]) and {'B', bytes} or {'H', S.head, commits}
