-- Hashes are slow by design. These limits keep the checks of one tenant, of right passwords too, from taking a thread's time from others.
local F = features

local function namespace_of(r) return r.object:match("^[^/]*") end
local function count(set)
  local size = 0
  for _ in pairs(set) do
    size = size + 1
  end
  return size
end

-- A check adds a multiple of its time to a debt, which passes in real time. So an object may take a tenth of the thread's time, and
-- a namespace a fifth. Namespaces with debts share a half, and one without debts is never refused.
local OBJECT_FACTOR, NAMESPACE_FACTOR, TOTAL_FACTOR, LARGEST_DEBT = 10, 5, 2, 10
local objects, namespaces = F.cache(1 << 20), {}

-- A check blocks its thread. After a slow one, its namespace pauses for as long again, so that other requests pass between the checks.
local SLOW_SECONDS = 0.02
local pause_ends = F.cache(1 << 18)

-- Waits if the route's namespace has to pause before a check of these seconds, and says whether it did.
function F.paused(r, seconds)
  local left = seconds >= SLOW_SECONDS and (pause_ends.values[namespace_of(r)] or 0) - F.microseconds() / 1e6 or 0
  if left > 0 then core.msleep(math.ceil(1000 * left)) end
  return left > 0
end

-- Whether the route may spend these seconds on a hash now.
function F.spend_time(r, seconds)
  if seconds == 0 then return true end
  local now, namespace, debtors = F.microseconds() / 1e6, namespace_of(r), {}
  local of_object, of_namespace = math.max(now, objects.values[r.object] or 0), math.max(now, namespaces[namespace] or 0)
  if math.max(of_object, of_namespace) - now > LARGEST_DEBT then return false end
  objects.put(r.object, of_object + seconds * OBJECT_FACTOR, objects.values[r.object] and 0 or 100)
  for name, time in pairs(namespaces) do
    debtors[name] = time > now and time or nil
  end
  debtors[namespace] = now
  debtors[namespace] = of_namespace + seconds * math.max(NAMESPACE_FACTOR, TOTAL_FACTOR * count(debtors))
  namespaces = debtors
  if seconds >= SLOW_SECONDS then pause_ends.put(namespace, now + 2 * seconds, pause_ends.values[namespace] and 0 or 100) end
  return true
end

-- Checks in Lua run as tasks, between requests. Namespaces get equal shares, and requests with the same password share one check.
local MOST_CHECKS, ROUND_MS = 4, 4
local pending, running = {}, {}

local function run(check, namespace, key, password, hash)
  local function pause() core.msleep(1 + ROUND_MS * (running[namespace] * count(running) - 1)) end
  local ok, matches = pcall(F.bcrypt_matches, password, hash, pause)
  -- After a yield, HAProxy does not interrupt the next lines.
  core.yield()
  check.verdict, pending[key] = ok and matches and "right" or "wrong", nil
  running[namespace] = running[namespace] > 1 and running[namespace] - 1 or nil
end

-- -> "right", "wrong" or "busy"
function F.check_in_background(r, key, password, hash)
  local check, namespace = pending[key], namespace_of(r)
  if not check then
    if (running[namespace] or 0) >= MOST_CHECKS then return "busy" end
    check = {}
    pending[key], running[namespace] = check, (running[namespace] or 0) + 1
    core.register_task(function() run(check, namespace, key, password, hash) end)
  end
  while not check.verdict do
    core.msleep(20)
  end
  return check.verdict
end
