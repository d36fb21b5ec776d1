-- Lists the permissions that the library needs and this user lacks. The script runs once in each handshake, because a
-- missing permission would abort a commit halfway and Redis does not roll back.
--
-- ARGV[1]  key prefix
-- ARGV[2]  channel prefix
-- ARGV[3]  publish command
-- ARGV[4]  PUBSUB subcommand that counts subscribers
-- ARGV[5]  'yes' with a broadcaster, which needs the outbox
-- ARGV[6]  'yes' on a cluster, which needs the slot list
-- Reply    the missing permissions, separated by commas
--
-- Redis 7.0 and later can check a permission. On older servers the script tries each command on an unused key, with
-- arguments that have no effect.

local aclCheck = redis.acl_check_cmd
local suffix = aclCheck and '' or ':rights'

local function allows(...)
  if aclCheck then
    local known, allowed = pcall(aclCheck, ...) -- fails for a command that the server does not have
    return known and allowed
  end
  local reply = redis.pcall(...)
  return type(reply) ~= 'table' or not reply.err or not string.find(reply.err, 'The user executing the script', 1, true)
end

local denied, allowed, any = {}, {}, false

local function need(name, ...)
  local key = ARGV[1] .. name .. suffix
  for _, command in ipairs({...}) do
    if allows(command[1], key, unpack(command, 2)) then
      allowed[command[1]], allowed[key], any = true, true, true
    else
      denied[#denied + 1] = {command[1], key}
    end
  end
end

need('kv:{a}', {'HMGET', 'f'}, {'HGET', 'f'}, {'HSET', 'f', 'v', 'odd'}, {'HDEL', 'f'}, {'PEXPIRE', 'none'}, {'EXISTS'}, {'UNLINK'},
  {'TYPE'})
need('stream:{a}', {'XLEN'}, {'XADD', 'none', 'f', 'v'}, {'XRANGE', '-', '+'}, {'XREVRANGE', '+', '-'}, {'XTRIM', 'MINID', 'none'},
  {'UNLINK'})
need('req:{a}', {'HMGET', 'f'}, {'HSET', 'f', 'v', 'odd'}, {'HDEL', 'f'}, {'RENAME', ARGV[1] .. 'old:{a}' .. suffix})
need('old:{a}', {'HMGET', 'f'}, {'HSET', 'f', 'v', 'odd'}, {'UNLINK'})
need('floor', {'GET'}, {'SET', 'v', 'none'}, {'STRLEN'})
local sorted = {'lease:{a}', 'keys:{a}', 'due', 'expiring'}
if ARGV[5] == 'yes' then
  sorted[5], sorted[6] = 'outbox', 'outbox:saved'
  need('outbox:records', {'HMGET', 'f'}, {'HSET', 'f', 'v', 'odd'})
  need('outbox', {'ZREMRANGEBYRANK', '0', '0'})
end
for _, name in ipairs(sorted) do
  need(name, {'ZADD', 'none', 'm'}, {'ZREM', 'm'}, {'ZCARD'}, {'ZSCORE', 'm'}, {'ZRANGE', '0', '0'}, {'ZRANGEBYSCORE', '0', '0'},
    {'ZRANGEBYLEX', '-', '+'}, {'ZREVRANGEBYLEX', '+', '-'})
end
if ARGV[6] == 'yes' then
  need('slots', {'SADD', 'm'}, {'SMEMBERS'}, {'SREM', 'm'})
end

local missing, listed = {}, {}
local function name(text)
  if not listed[text] then
    listed[text] = true
    missing[#missing + 1] = text
  end
end

for _, pair in ipairs(denied) do
  local command, key = pair[1], pair[2]
  if not any then
    name('any command on keys ' .. ARGV[1] .. '*')
  elseif not allowed[command] then
    name(command)
  else
    name((allowed[key] and command or 'any command') .. ' on key ' .. key)
  end
end
local channel = ARGV[2] .. '{a}' .. suffix
if not allows(ARGV[3], channel, 'm') then
  name(ARGV[3] .. ' on channels ' .. ARGV[2] .. '*')
end
if not allows('PUBSUB', ARGV[4], channel) then
  name('PUBSUB ' .. ARGV[4])
end
if not allows('TIME') then
  name('TIME')
else
  redis.call('TIME') -- a hosted service can forbid in scripts what the ACL permits
end
if not allows('INFO', 'server') then
  name('INFO')
end
return table.concat(missing, ', ')
