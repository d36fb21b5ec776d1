-- Applies one commit to a topic atomically. This general script handles every case. It starts with topic.lua.
--
-- ARGV[2..]  request id, digest, known epoch, known revision, retained changes (0: all), retained age in ms,
--            log payloads (1 or 0), idle time in ms (0: never), comma-separated mutation headers (empty: none)
--            number of checks; for each: kind (v version, x exists, f fence), key, version
--            number of mutations; for each: kind (p put, s sequential, a add) with lease rule (k keep, n none, s set),
--              key, value, and for rule s the time to live in ms and the lease id; a delete is only d and the key
--            a selection
--            one byte for each check and then for each mutation with its part, or nothing
--            the bytes that the surplus of the slot may have
-- Reply      C(ommitted), head, previous head, marks (for each mutation 1 if it had an effect, else 0), the previous
--              version of each changed entry in the order of first change, the sum of each addition, page; if parts
--              are skipped, also their list and the failed checks, and the rest describes the other parts
--            X (conflict), head, {index from 0, version or fence, payload, lease} for each failed check, page
--            O (too old), head
--            R(ejected), reason

local MAX_INTEGER = 9007199254740991
-- This value exceeds hash-max-listpack-value, so Redis stores the request memory as a hash table from the start.
local PRESENT = string.rep('-', 65)
local sub = string.sub

local request, digest, parts = ARGV[2], ARGV[3], ARGV[#ARGV - 1]
local knownEpoch = tonumber(ARGV[4])
S.known, S.share = knownEpoch, ARGV[#ARGV]
S.payloads = ARGV[8] == '1'
local retained, age = tonumber(ARGV[6]), tonumber(ARGV[7])

local function saveAndReturn(reply)
  if next(S.changed) or S.infoChanged then
    save(true)
  end
  return reply
end

if S.incarnation == 'none' and redis.call('HGET', S.kv, 'loading') then
  return {'R', 'a restore has not loaded all of its parts yet'}
end

-- retries -------------------------------------------------------------------------------------------------------------

local remembered = redis.pcall('HGET', S.young, request)
if type(remembered) == 'table' then
  return typeErrorReply(S.young, 'hash')
end
if not remembered and S.generation > 0 then
  remembered = redis.pcall('HGET', S.old, request)
  if type(remembered) == 'table' then
    return typeErrorReply(S.old, 'hash')
  end
end

-- Returns the index in ARGV at which the selection starts.
local function selectionAt()
  local at = 12 + 3 * tonumber(ARGV[11])
  local mutations = tonumber(ARGV[at])
  at = at + 1
  for _ = 1, mutations do
    local kind = ARGV[at]
    at = at + (kind == 'd' and 2 or sub(kind, 2) == 's' and 5 or 3)
  end
  return at
end

-- Rebuilds the reply to an applied request from the request memory and the log.
local function replayReply(e, firstRevision, marks, sums, skips)
  local _, effective = string.gsub(marks, '1', '')
  local id = e .. '-' .. text(tonumber(firstRevision) + effective - 1)
  local commit = redis.call('XRANGE', S.stream, id, id)[1]
  if not commit then
    return {'O', S.head}
  end
  local hash, preceding, before = match(commit[2][2], '^%a+ (%x+) %S+ %d+ (%S+) ([^\n]*)')
  if not hash then
    return {'O', S.head} -- the log entry is malformed
  end
  local previous, all = {}, {}
  for version in string.gmatch(before, '%S+') do
    previous[#previous + 1] = version
  end
  for sum in string.gmatch(sums, '[^,]+') do
    all[#all + 1] = sum
  end
  local own = id .. '-' .. hash .. format('%02x', effective - 1)
  return {'C', own, preceding, marks, previous, all, readPage(selectionAt()), skips, {}}
end

if remembered and not S.missing then
  local e, firstRevision, marks, sums, storedDigest, skips = match(remembered, '^(%d+) (%d+) (%d+) (%S*) (%S*)(.*)$')
  if storedDigest ~= digest then
    return {'R', 'request ' .. request .. ' was already used for another commit, at ' .. e .. '-' .. firstRevision}
  end
  return saveAndReturn(replayReply(e, firstRevision, marks, sums, skips))
end

if S.missing then
  local typeError = checkType(S.floor, 'string', 'STRLEN')
  if typeError then
    return typeError
  end
  startHistory(knownEpoch)
end
-- The request memory may have been evicted or deleted. Each effective commit writes to the younger generation, which
-- later becomes the older one, so a missing key means a loss. The section "admit" checks the empty field instead.
if S.revision > 0 and redis.call('EXISTS', S.young, S.old) < (S.generation > 0 and 2 or 1) then
  redis.call('UNLINK', S.young, S.old)
  S.horizon, S.generation, S.infoChanged = S.epochPrefix .. text(S.revision), 0, true
end
local horizon = S.horizon
-- @include horizon
if tooOld then
  return saveAndReturn({'O', S.head})
end

-- checks ---------------------------------------------------------------------------------------------------------------

local idleMillis = tonumber(ARGV[9])
if idleMillis ~= S.idle then
  S.idle, S.infoChanged = idleMillis, true
end

-- Returns the entry, and expires it first if its lease has ended.
local function liveEntry(key)
  local entry = entryOf(key)
  if entry.due then
    expire(entry)
  end
  return entry
end

-- One command reads the versions of many checked entries.
if tonumber(ARGV[11]) > 4 then
  local fields = {}
  for i = 1, tonumber(ARGV[11]) do
    fields[i] = 'v' .. ARGV[10 + 3 * i]
  end
  for i, field in ipairs(redis.call('HMGET', S.kv, unpack(fields))) do
    entryOf(ARGV[10 + 3 * i], field)
  end
end

local at = 12
local checks, failed, passedFences = tonumber(ARGV[11]), {}, nil
for i = 0, checks - 1 do
  local kind, key, expected = ARGV[at], ARGV[at + 1], ARGV[at + 2]
  at = at + 3
  if kind == 'f' then
    local highest = redis.call('HGET', S.kv, 'f' .. key)
    local e, r = parseVersion(expected)
    if highest and isOlder(e, r, parseVersion(highest)) then
      failed[#failed + 1] = {i, highest}
    else
      passedFences = passedFences or {}
      passedFences[#passedFences + 1] = i
    end
  else
    local entry = liveEntry(key)
    local passes = kind == 'x' and entry.exists
      or kind == 'v' and (entry.exists and entry.version or S.absent) == expected
    if not passes then
      failed[#failed + 1] = entry.exists and {i, entry.version, payload(entry), entry.lease or ''} or {i}
    end
  end
end
local skips, skipped = '', nil
if #failed > 0 then
  if parts == '' then
    return saveAndReturn({'X', S.head, failed, readPage(selectionAt())})
  end
  -- @include skipped-parts
end

local fences = {}
for n = 1, passedFences and #passedFences or 0 do
  local i = passedFences[n]
  local name, token = ARGV[13 + 3 * i], ARGV[14 + 3 * i]
  local e, r = parseVersion(token)
  if not (skipped and skipped[string.byte(parts, i + 1)] or fences[name] and isOlder(e, r, parseVersion(fences[name]))) then
    fences[name] = token
  end
end

-- dry run: finds the effective mutations and rejects invalid ones -----------------------------------------------------

local mutations = tonumber(ARGV[at])
at = at + 1
local steps, marks, sums, planned = {}, {}, {}, {}
local effective, setsLease, hasNamedKeys, storesValue = 0, false, false, false
local headers, loggedHeaders
if ARGV[10] ~= '' then
  headers, loggedHeaders = {}, {}
  for each in string.gmatch(ARGV[10] .. ',', '([^,]*),') do
    headers[#headers + 1] = each
  end
end

-- Returns the billions and the rest of a 64-bit integer, which one Lua number would round.
local function integer(value)
  local sign, digits = match(value, '^([+-]?)(%d+)$')
  if digits then
    local high, low, unit = tonumber(sub(digits, 1, -10)) or 0, tonumber(sub(digits, -9)), sign == '-' and -1 or 1
    if (high - 9223372036) * 1e9 + low <= (unit < 0 and 854775808 or 854775807) then
      return 0 + unit * high, unit * low -- the addition turns -0 into 0
    end
  end
end

-- Expiries get their own revisions, which precede those of the commit.
local from = at
for i = 1, S.longestTtl > 0 and mutations or 0 do
  local kind = ARGV[at]
  if sub(kind, 1, 1) ~= 's' and not (skipped and skipped[string.byte(parts, checks + i)]) then
    liveEntry(ARGV[at + 1])
  end
  at = at + (kind == 'd' and 2 or sub(kind, 2) == 's' and 5 or 3)
end
at = from

for i = 1, mutations do
  local kind, rule, key, value = ARGV[at], nil, ARGV[at + 1], nil
  if kind == 'pn' then
    kind = 'p'
  elseif kind ~= 'd' then
    kind, rule = sub(kind, 1, 1), sub(kind, 2)
  end
  local lease, ttl
  if kind == 'd' then
    at = at + 2
  else
    value = ARGV[at + 2]
    at = at + 3
    if rule == 's' then
      ttl, lease, setsLease = tonumber(ARGV[at]), ARGV[at + 1], true
      at = at + 2
    end
  end
  if kind == 's' then
    key = key .. format('%019.0f', S.revision + effective + 1)
  end
  local entry = entryOf(key)
  local exists = planned[key]
  if exists == nil then
    exists = entry.exists
  end
  local isSkipped = skipped and skipped[string.byte(parts, checks + i)]
  if kind == 'a' and not isSkipped then
    local high, low = integer(exists == true and payload(entry) or exists or '0')
    if not high then
      return saveAndReturn({'R', 'entry \'' .. key .. '\' holds no decimal integer'})
    end
    local addedHigh, addedLow = integer(value)
    local sum = (high + addedHigh) * 1e9 + (low + addedLow)
    if sum > MAX_INTEGER or sum < -MAX_INTEGER then
      return saveAndReturn({'R', 'adding ' .. value .. ' to entry \'' .. key .. '\' would leave the range of '
        .. text(-MAX_INTEGER) .. ' to ' .. text(MAX_INTEGER)})
    end
    value = text(sum)
    sums[#sums + 1] = value
  end
  if isSkipped then
    marks[i] = ''
  elseif kind == 'd' and not exists then
    marks[i] = '0'
  else
    marks[i] = '1'
    effective = effective + 1
    planned[key] = value or false
    steps[effective] = {entry, value and (S.payloads and 'W' or 'K') or 'D', value, rule or 'n', lease, ttl}
    hasNamedKeys, storesValue = hasNamedKeys or key ~= '', storesValue or kind ~= 'd'
    if headers then
      loggedHeaders[effective] = headers[i]
    end
  end
end

-- writing --------------------------------------------------------------------------------------------------------------

-- Checks the types of the index keys before the first write.
local typeError = hasNamedKeys and checkType(S.names, 'zset', 'ZCARD')
  or (setsLease or S.longestTtl > 0 or S.idle > 0) and checkExpiryTypes()
if typeError then
  return typeError
end

-- Deletions and a new idle time are the remedies for a full server.
if (effective > 0 or S.infoChanged) and not (storesValue or S.missing or next(fences)) then
  ignoreMemoryLimit()
end

local reply = {'C', S.head, S.head, concat(marks), {}, sums}
if effective > 0 then
  reply[5] = logCommit(request, steps, loggedHeaders and concat(loggedHeaders, ','))
  for i = 1, effective do
    local step = steps[i]
    if step[3] then
      write(step[1], step[3], step[4], step[5], step[6])
    else
      remove(step[1])
    end
  end
  reply[2], reply[3] = S.head, S.before
  if retained > 0 and S.first - S.generation > retained and redis.call('EXISTS', S.young) == 1 then
    if redis.call('EXISTS', S.old) == 1 then
      S.horizon = S.epochPrefix .. text(S.generation) -- what came before is forgotten now
    end
    redis.call('RENAME', S.young, S.old)
    S.generation, S.infoChanged = S.first - 1, true
  end
  local epoch, first, effects, sumList = text(S.epoch), text(S.first), reply[4], concat(sums, ',')
  -- @include receipt
  redis.call('HSET', S.young, '', PRESENT, request, receipt)
  local retention = age > 0 and ARGV[6] .. ' ' .. ARGV[7] or ARGV[6]
  if retention ~= S.retention then
    redis.call('HSET', S.kv, 'retention', retention)
    S.retention = retention
  end
  S.isConfirmed = true
end
if next(fences) then
  for name, token in pairs(fences) do
    redis.call('HSET', S.kv, 'f' .. name, token)
  end
  if S.fenced == '0' then
    S.fenced, S.infoChanged = '1', true
  end
end
if effective > 0 or S.infoChanged then
  save(true)
end
reply[7] = readPage(at)
if skipped then
  reply[8], reply[9] = skips, failed
end
return saveAndReturn(reply)
