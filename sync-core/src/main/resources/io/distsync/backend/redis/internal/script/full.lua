-- Finds out whether the server refuses writes for lack of memory. This script starts with topic.lua.
--
-- Reply    M(emory), 1 if it is full

-- Redis refuses ZADD while it is full. This one has no effect, because no topic is named with a space.
local reply = redis.pcall('ZADD', S.due, 'XX', 0, ' ')
return {'M', type(reply) == 'table' and string.find(reply.err, 'OOM', 1, true) and 1 or 0}
