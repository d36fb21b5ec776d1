-- Discards the log and the request memory of a topic without entries, and sets its idle time. Redis frees the keys in
-- the background, so the time does not depend on their size. This script starts with topic.lua.
--
-- ARGV[2..]  expected head, idle time in ms
-- Reply      P(urged), 1 or 0, or 2 if unsent commits need another call

if S.missing or S.head ~= ARGV[2] then
  return {'P', 0}
end
local typeError = checkType(S.stream, 'stream', 'XLEN') or checkType(S.names, 'zset', 'ZCARD') or checkExpiryTypes()
if typeError then
  return typeError
end
if redis.call('ZCARD', S.names) > 0 or entryOf('').exists or redis.call('HGET', S.kv, 'loading') then
  return {'P', 0}
end

-- XTRIM would only mark the commits that share a stream node with the last one, and keep their bytes.
local last = redis.call('XREVRANGE', S.stream, '+', '-', 'COUNT', 1)[1]
ignoreMemoryLimit()
if saveUnsent(S.revision + 1) then -- @broadcast
  return {'P', 2} -- @broadcast
end -- @broadcast
redis.call('UNLINK', S.stream, S.young, S.old)
if last and match(last[2][2], '^[DX]+ ') then
  redis.call('XADD', S.stream, last[1], 'c', last[2][2])
end
S.horizon, S.generation, S.idle, S.infoChanged = S.epochPrefix .. text(S.revision), 0, tonumber(ARGV[3]), true
save(true)
return {'P', 1}
