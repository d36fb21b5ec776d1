-- Makes one step of a scan for the fences of a topic. This script starts with topic.lua.
--
-- ARGV[2..]  position of the scan (0: the start), number of fields to visit
-- Reply      S(can), next position (0: the end), field and token of each fence
--            N(o permission), error

if S.fenced == '0' then
  return {'S', '0', {}}
end
-- Each server process orders its fields differently, so its cursors would skip fields elsewhere. A position therefore
-- names the incarnation, and the scan starts again on another one.
local server = string.sub(redis.sha1hex('@incarnation@'), 1, 12)
local cursor = match(ARGV[2], '^' .. server .. '%-(%d+)$') or '0'
local step = redis.pcall('HSCAN', S.kv, cursor, 'MATCH', 'f*', 'COUNT', ARGV[3])
if step.err then
  return {'N', step.err}
end
return {'S', step[1] == '0' and '0' or server .. '-' .. step[1], step[2]}
