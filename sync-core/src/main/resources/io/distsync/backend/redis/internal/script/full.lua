-- Finds out whether the server refuses writes for lack of memory. This script starts with topic.lua.
--
-- Reply    M(emory), 1 if it is full

local dueTopics = S.due
-- @include is-full
return {'M', isFull and 1 or 0}
