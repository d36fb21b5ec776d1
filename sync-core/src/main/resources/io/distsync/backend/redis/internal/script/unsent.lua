-- Precedes topic.lua if there is a broadcaster. A script calls saveUnsent before it discards a part of a log. A commit
-- that still awaits its broadcast then moves to the saved commits, or counts as lost. outbox.lua describes the keys.

-- Saves the unsent commits of the topic that end before the revision. Callers use pcall, because a damaged outbox must
-- not abort a commit halfway. An id that stays behind counts as lost when a node tries to send it.
local function saveUnsent(before)
  local stream, surplus, outbox, saved, records = KEYS[2], KEYS[10], KEYS[11], KEYS[12], KEYS[13]
  local waiting = redis.call('ZCARD', outbox)
  local commit = waiting > 0 and redis.call('XRANGE', stream, '-', '+', 'COUNT', 1)[1]
  if not commit then
    return
  end

  local function revisionOf(entry)
    return tonumber(string.match(entry[1], '%d+$'))
  end

  -- @include outbox-limit
  local limit

  local function save(entry)
    local member, record = entry[1] .. ' ' .. ARGV[1], entry[2][2]
    local time = redis.call('ZSCORE', outbox, member)
    if not time then
      return
    end
    local totals = redis.call('HMGET', records, 'bytes', 'lost')
    local bytes = (totals[1] or 0) + #record + 2 * @id-bytes@
    limit = limit or outboxLimit((totals[1] or 0) + waiting * @id-bytes@)
    waiting = waiting - 1
    if bytes + waiting * @id-bytes@ <= limit then
      redis.call('ZADD', saved, time, member)
      redis.call('HSET', records, member, record, 'bytes', bytes)
    else
      redis.call('HSET', records, 'lost', (totals[2] or 0) + 1)
    end
    redis.call('ZREM', outbox, member)
  end

  -- Searches the outbox or the discarded part of the log, whichever is cheaper. A log entry costs more than an id.
  if waiting <= 4 * (before - revisionOf(commit)) then
    for _, member in ipairs(redis.call('ZRANGE', outbox, 0, -1)) do
      local id, revision, topic = string.match(member, '^(%d+%-(%d+)) (.*)$')
      local entry = topic == ARGV[1] and tonumber(revision) < before and redis.pcall('XRANGE', stream, id, id)[1]
      if entry then
        save(entry)
      end
    end
  else
    while commit and revisionOf(commit) < before do
      save(commit)
      commit = redis.call('XRANGE', stream, '(' .. commit[1], '+', 'COUNT', 1)[1]
    end
  end
end

