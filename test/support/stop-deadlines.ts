/**
 * A setup file that stops the clock of deadlines, so that no search or shrinking is cut short on a slow machine. The
 * clock stands far in the future, because worker threads compare a deadline with the real clock. A test advances the
 * clock with `stopWallTime`.
 */
process.uptime = () => 1_000_000;
