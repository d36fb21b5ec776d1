-- Precedes topic.lua if there is a broadcaster. A script calls saveUnsent before it discards a part of a log. A commit
-- that still awaits its broadcast then moves to the saved commits, or counts as lost. outbox.lua describes the keys.
--
-- One script reads about 4 MiB for this. It then stores the id of the next commit in the field `unsent` of the topic. No
-- earlier commit can enter the outbox again, so the field stays valid.

local unsentBudget = 4194304

local function moveUnsent(before)
  local kv, stream, surplus, outbox, saved, records = KEYS[1], KEYS[2], KEYS[10], KEYS[11], KEYS[12], KEYS[13]
  local waiting = redis.call('ZCARD', outbox)
  local commit = waiting > 0 and redis.call('XRANGE', stream, redis.call('HGET', kv, 'unsent') or '-', '+', 'COUNT', 1)[1]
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

  local function nextCommit()
    return redis.call('XRANGE', stream, '(' .. commit[1], '+', 'COUNT', 1)[1]
  end

  -- Searches the outbox or the discarded part of the log, whichever is cheaper. A log entry costs more than an id.
  local MAX_IDS, COMMAND_BYTES = 4096, 1024
  if waiting <= math.min(MAX_IDS, 4 * (before - revisionOf(commit))) then
    local unsent = {}
    for _, member in ipairs(redis.call('ZRANGE', outbox, 0, -1)) do
      local id, revision, topic = string.match(member, '^(%d+%-(%d+)) (.*)$')
      if topic == ARGV[1] and tonumber(revision) < before then
        unsent[#unsent + 1] = {id = id, revision = tonumber(revision)}
      end
    end
    table.sort(unsent, function(one, other) return one.revision > other.revision end)
    nextCommit = function()
      local entry
      while unsent[1] and not entry do
        local id = table.remove(unsent).id
        entry = redis.pcall('XRANGE', stream, id, id)[1]
      end
      return entry
    end
    commit = nextCommit()
  end

  while commit and revisionOf(commit) < before do
    if unsentBudget <= 0 then
      redis.call('HSET', kv, 'unsent', commit[1])
      return revisionOf(commit)
    end
    unsentBudget = unsentBudget - #commit[2][2] - COMMAND_BYTES -- the commands for a small commit take time too
    save(commit)
    commit = nextCommit()
  end
end

-- Saves the unsent commits of the topic that end before the revision. If that needs another script, it returns the last
-- revision of the first commit that the log must still keep. A damaged outbox must not abort a commit halfway. An id that
-- stays behind counts as lost when a node tries to send it.
local function saveUnsent(before)
  local succeeded, stoppedAt = pcall(moveUnsent, before)
  return succeeded and stoppedAt
end

