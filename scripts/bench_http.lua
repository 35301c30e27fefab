-- Requests for wrk, which scripts/wrk_load.py runs. Arguments: SEED NAMES deposit|balance|VALUE_BYTES. With a
-- number they are puts for caucus-kv, and otherwise calls of example-accounts. Prints one JSON object at the end.
local names, before_name, after_name

function init(args)
  math.randomseed(tonumber(args[1]))
  names = tonumber(args[2])
  -- Digits are valid base64, so a name is also a key.
  local name = string.rep("0", 12)
  local path, body = "/v1/actors/account/" .. name .. "/" .. args[3], '{"cents":1}'
  if tonumber(args[3]) then
    local value = string.rep("v", math.ceil(tonumber(args[3]) / 3) * 4)
    path, body = "/v3/kv/put", '{"key":"' .. name .. '","value":"' .. value .. '"}'
  end
  local text = wrk.format("POST", path, {["Content-Type"] = "application/json"}, body)
  if args[3] == "balance" then
    text = wrk.format("GET", path)
  end
  local first, last = text:find(name, 1, true)
  before_name, after_name = text:sub(1, first - 1), text:sub(last + 1)
end

function request()
  return before_name .. string.format("%012d", math.random(names)) .. after_name
end

function done(summary, latency)
  local errors = summary.errors
  print(string.format('{"succeeded": %d, "failed": %d, "seconds": %f, "p50_us": %d, "p99_us": %d}',
    summary.requests - errors.status, errors.status + errors.connect + errors.read + errors.write + errors.timeout,
    summary.duration / 1e6, latency:percentile(50), latency:percentile(99)))
end
