/**
 * The connection to Redis, and the scripts of the queue. The id of a job moves through `delayed`, `waiting` and
 * `active`. An active job has a lock, which its worker renews. Idle workers block until the list `marker` exists.
 */
import { Redis } from 'ioredis';

const prelude = `
  local queue = ARGV[1]
  local function key(name) return queue .. ':' .. name end
  local function now()
    local time = redis.call('TIME')
    return time[1] * 1000 + math.floor(time[2] / 1000)
  end
  local function makeWaiting(id)
    redis.call('RPUSH', key('waiting'), id)
    if redis.call('EXISTS', key('marker')) == 0 then redis.call('RPUSH', key('marker'), 1) end
  end`;

const scripts = {
  // The driver repeats a command after a reconnect, so a known id is ignored.
  addJobs: `
    local delayMs = tonumber(ARGV[2])
    if ARGV[3] == 'true' then redis.call('SADD', 'queues', queue) end
    redis.call('SET', key('used'), 1, 'EX', 1800)
    for i = 4, #ARGV, 2 do
      local id = ARGV[i]
      if redis.call('SET', key('job:' .. id), ARGV[i + 1], 'NX') then
        if delayMs > 0 then redis.call('ZADD', key('delayed'), now() + delayMs, id) else makeWaiting(id) end
      end
    end`,
  claimJob: `
    while true do
      local id = redis.call('LPOP', key('waiting'))
      if not id then
        if ARGV[4] == 'true' then redis.call('DEL', key('marker')) end
        return nil
      end
      local data = redis.call('GET', key('job:' .. id))
      if data and data ~= '' then
        redis.call('RPUSH', key('active'), id)
        if ARGV[3] == 'true' then redis.call('SET', key('lock:' .. id), 1, 'PX', ARGV[2]) end
        return { id, data }
      end
    end`,
  // An empty value marks a finished job.
  finishJob: `
    redis.call('LREM', key('active'), 0, ARGV[2])
    redis.call('DEL', key('lock:' .. ARGV[2]))
    redis.call('SET', key('job:' .. ARGV[2]), '', 'EX', 86400)`,
  dueJobs: `
    local time = now()
    return { time, redis.call('ZRANGEBYSCORE', key('delayed'), 0, time, 'LIMIT', 0, ARGV[2]) }`,
  promoteJobs: `
    for i = 3, #ARGV do
      local removed = redis.call('ZREM', key('delayed'), ARGV[i])
      if removed == 1 or ARGV[2] == 'false' then makeWaiting(ARGV[i]) end
    end`,
  requeueStalledJobs: `
    for _, id in ipairs(redis.call('LRANGE', key('active'), 0, -1)) do
      if redis.call('EXISTS', key('lock:' .. id)) == 0 then
        redis.call('LREM', key('active'), 1, id)
        makeWaiting(id)
      end
    end`,
  forgetUnusedQueue: `
    if redis.call('EXISTS', key('used'), key('delayed'), key('waiting'), key('active')) == 0 then
      redis.call('SREM', 'queues', queue)
    end`,
};

export function connect() {
  const redis = new Redis({
    host: 'redis',
    keepAlive: 10_000,
    maxRetriesPerRequest: null,
    retryStrategy: (attempt) => Math.min(100 * attempt, 2000),
  });
  for (const [name, lua] of Object.entries(scripts)) redis.defineCommand(name, { numberOfKeys: 0, lua: prelude + lua });
  return redis.on('error', (error) => console.log(error.message));
}
