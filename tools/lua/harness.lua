-- What the files NAME.test.lua use. They run in HAProxy after the code of the libraries, and print one line for each test.
-- luacheck: globals test equal request

local function shown(value)
  if type(value) ~= "table" then return ("%q"):format(value) end
  local items = {}
  for key, item in pairs(value) do
    items[#items + 1] = key .. "=" .. shown(item)
  end
  table.sort(items)
  return "{" .. table.concat(items, ",") .. "}"
end

function equal(actual, expected)
  if shown(actual) ~= shown(expected) then error(("got %s, expected %s"):format(shown(actual), shown(expected)), 2) end
end

function test(name, run)
  local passed, problem = pcall(run)
  local file = debug.getinfo(run, "S").source:sub(2)
  print(("test\t%s\t%s\t%s"):format(file, name, passed and "passed" or tostring(problem):gsub("%s+", " ")))
end

-- A request with these parts. The others are derived from them, as for a real one.
function request(parts)
  return setmetatable(parts, {
    __index = function(r, name)
      r[name] = features.parts[name] and features.parts[name](r, rawget(r, "txn"))
      return rawget(r, name)
    end,
  })
end
