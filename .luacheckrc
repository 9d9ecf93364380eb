std = "lua54"
quiet = 1
codes = true
-- The formatter breaks the lines that it can.
max_line_length = false
-- Methods that HAProxy calls have `self`, needed or not.
self = false
-- What HAProxy provides.
read_globals = { "core", "act", "filter", "Map", "Regex" }
-- What the files share.
globals = { "features" }
files["**/*.test.lua"] = { read_globals = { "test", "equal", "request" } }
