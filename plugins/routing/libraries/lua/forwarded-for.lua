-- The headers of a request -> all values of X-Forwarded-For as one list
core.register_converters("forwarded-for", function(headers)
  local values = {}
  for value in ("\n" .. headers):gmatch("\nx%-forwarded%-for: ([^\r]*)") do
    values[#values + 1] = value
  end
  return table.concat(values, ", ")
end)
