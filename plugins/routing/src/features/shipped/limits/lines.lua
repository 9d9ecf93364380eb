-- Asks the agent over one connection of each thread, a line for each question. Questions that arrive while the agent answers go together.
-- luacheck: read globals LINES_SOCKET LINES_SECONDS
local F = features
local MOST_WAITING, PAUSE_MS = 1024, 1000
-- In place of a line: the question has to go another way; the agent hangs.
local NOT_ASKED, NO_ANSWER = 1, 2

-- -> the lines of the agent; or those that have arrived, and what the others get
local function exchange(socket, batch)
  local lines, questions, start = {}, {}, F.microseconds()
  for index = 1, #batch do
    questions[index] = batch[index].question
  end
  questions[#batch + 1] = ""
  local text = table.concat(questions, "\n")
  local is_sent = socket:send(text) == #text
  for index = 1, #batch do
    lines[index] = is_sent and socket:receive("*l") or nil
    -- A connection that was idle, or whose agent has ended, fails at once.
    if not lines[index] then return lines, F.microseconds() - start > LINES_SECONDS * 900000 and NO_ANSWER or NOT_ASKED end
  end
  return lines
end

local function open()
  local socket = core.tcp()
  socket:settimeout(LINES_SECONDS)
  if socket:connect(LINES_SOCKET) then return socket end
  socket:close()
end

local function add_waiting(batch, queue)
  for _ = 1, queue:size() do
    batch[#batch + 1] = queue:pop()
  end
  return batch
end

local function serve(lane)
  while true do
    local batch = add_waiting({ lane.queue:pop_wait() }, lane.queue)
    local lines, failure = {}, NOT_ASKED
    lane.idle_since = nil
    if lane.socket then
      lines, failure = exchange(lane.socket, batch)
    end
    lane.is_connecting = failure ~= nil
    if failure then add_waiting(batch, lane.queue) end
    for index = 1, #batch do
      batch[index].reply:push(lines[index] or failure)
    end
    if failure then
      if lane.socket then lane.socket:close() end
      -- HAProxy tries to connect four times, which no request waits for.
      lane.socket = open()
      if not lane.socket then core.msleep(PAUSE_MS) end
      lane.is_connecting = false
    end
    lane.idle_since = core.now().sec
  end
end

-- An open socket keeps a replaced worker alive, and its time-out holds only while it waits for an answer.
local function close_unused(lane)
  while true do
    core.msleep(PAUSE_MS)
    local socket, since = lane.socket, lane.idle_since
    if socket and since and core.now().sec > since + 1 then socket:close() end
  end
end

-- Before 3.0.10 and 3.1.7, a queue may wake a request that has ended.
local version
local function has_unsafe_queues()
  version = version or core.get_info().Version
  return version:find("^3%.0%.%d%f[%D]") or version:find("^3%.1%.[0-6]%f[%D]")
end

-- Questions for the store have their own lane, so the others never wait for it.
local lanes = { [true] = { queue = core.queue() }, [false] = { queue = core.queue() } }
local spare_replies = {}

-- -> the agent's answer or nil, and whether that is final
function F.ask_by_line(question, is_shared)
  local lane = lanes[is_shared]
  if lane.is_connecting or lane.queue:size() >= MOST_WAITING then return nil, false end
  if not lane.has_task then
    if has_unsafe_queues() then return nil, false end
    lane.has_task = true
    core.register_task(function() serve(lane) end)
    core.register_task(function() close_unused(lane) end)
  end
  local reply = table.remove(spare_replies) or core.queue()
  lane.queue:push({ question = question, reply = reply })
  local line = reply:pop_wait()
  table.insert(spare_replies, reply)
  return type(line) == "string" and line or nil, line ~= NOT_ASKED
end
