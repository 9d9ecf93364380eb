-- Asks the agent over one connection of each thread, a line for each question. Questions that arrive while the agent answers go together.
-- luacheck: read globals LINES_SOCKET LINES_SECONDS
local F = features
local MOST_WAITING, PAUSE_MS, TICK_MS = 1024, 1000, 50
-- HAProxy 3.0 stalls in a write that exceeds a buffer.
local LONGEST_BATCH = 12000
-- In place of a line: the question has to go another way; the agent may have counted it, so it must not be repeated.
local NOT_ASKED, NO_ANSWER = 1, 2

-- Fills `lines` with the answers. -> what the questions without one get, if there are any
local function exchange(socket, batch, lines)
  local questions = {}
  for index = 1, #batch do
    questions[index] = batch[index].question
  end
  questions[#batch + 1] = ""
  local text = table.concat(questions, "\n")
  if socket:send(text) ~= #text then return NOT_ASKED end
  for index = 1, #batch do
    lines[index] = socket:receive("*l")
    if not lines[index] then return NO_ANSWER end
  end
end

local function open()
  local socket = core.tcp()
  -- This time runs from the last answer, also into the next question. So `watch` keeps the time.
  socket:settimeout(60)
  if socket:connect(LINES_SOCKET) then return socket end
  socket:close()
end

local function add_waiting(batch, queue, bytes)
  while bytes > 0 do
    local item = queue:pop()
    if not item then break end
    batch[#batch + 1], bytes = item, bytes - #item.question - 1
  end
  return batch
end

local function serve(lane)
  while true do
    local batch, lines, failure = add_waiting({ lane.queue:pop_wait() }, lane.queue, LONGEST_BATCH), {}, NOT_ASKED
    local socket = lane.socket
    lane.ticks_left = LINES_SECONDS * 1000 / TICK_MS
    if socket then
      local is_done, outcome = pcall(exchange, socket, batch, lines)
      failure = not is_done and NO_ANSWER or outcome
    end
    lane.ticks_left, lane.is_connecting = PAUSE_MS / TICK_MS, failure ~= nil
    if failure then add_waiting(batch, lane.queue, math.huge) end
    for index = 1, #batch do
      batch[index].reply:push(lines[index] or failure)
    end
    if failure then
      lane.socket = nil
      if socket then socket:close() end
      -- HAProxy tries to connect four times, which no request waits for.
      lane.socket = open()
      if not lane.socket then core.msleep(PAUSE_MS) end
      lane.is_connecting = false
    end
  end
end

-- Closes a socket whose answers are overdue, and an unused one, which would keep a replaced worker alive.
local function watch(lane)
  while true do
    core.msleep(TICK_MS)
    local socket = lane.socket
    if socket then lane.ticks_left = lane.ticks_left - 1 end
    if socket and lane.ticks_left < 0 then
      lane.socket = nil
      socket:close()
    end
  end
end

-- Before 3.0.10 and 3.1.7, a queue may wake a request that has ended.
local version
local function has_unsafe_queues()
  version = version or core.get_info().Version
  return version:find("^3%.0%.%d%f[%D]") or version:find("^3%.1%.[0-6]%f[%D]")
end

-- Questions for the store have their own lane, so the others never wait for it.
local lanes = { [true] = { queue = core.queue(), starts = { true } }, [false] = { queue = core.queue(), starts = { true } } }
local spare_replies = {}

-- -> the agent's answer or nil, and whether that is final
function F.ask_by_line(question, is_shared)
  local lane = lanes[is_shared]
  if lane.is_connecting or lane.queue:size() >= MOST_WAITING then return nil, false end
  if lane.starts[1] and has_unsafe_queues() then return nil, false end
  -- HAProxy may pause a request between a test and an assignment, but not within a call of C.
  if lane.starts[1] and table.remove(lane.starts) then
    core.register_task(function() serve(lane) end)
    core.register_task(function() watch(lane) end)
  end
  local reply = table.remove(spare_replies) or core.queue()
  lane.queue:push({ question = question, reply = reply })
  local line = reply:pop_wait()
  table.insert(spare_replies, reply)
  return type(line) == "string" and line or nil, line ~= NOT_ASKED
end
