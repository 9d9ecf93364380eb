std = "lua54"
quiet = 1
codes = true
color = false
-- The formatter breaks the lines that it can.
max_line_length = false
-- Methods that HAProxy calls have `self`, needed or not.
self = false
-- What HAProxy provides.
read_globals = { "core", "act", "filter", "Map", "Regex" }
-- What the files share.
globals = { "features" }
-- Local names that a template defines above the file which it includes.
files["**/calls.lua"] = { read_globals = { "spares", "OTHER_NAMESPACES", "HEADER_BYTES", "LISTED_SERVICES" } }
files["**/call-sockets.lua"] = { read_globals = { "TIMEOUT_SECONDS", "SOCKET" } }
files["**/https-redirect/step.lua"] = { read_globals = { "HTTPS_PORT" } }
files["**/*.test.lua"] = { read_globals = { "test", "equal", "request" } }
