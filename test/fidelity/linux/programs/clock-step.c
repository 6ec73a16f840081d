// Waits in several ways, for 3 s or for SIGHUP, and prints how many seconds each wait took on the monotonic clock.
#include "expression.h"
#include <semaphore.h>
#include <sys/timerfd.h>

static long seconds(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec;
}

#define TIMED(name, wait) ({ long start = seconds(); wait; show(name, seconds() - start); })

int main(void) {
  struct timespec end;
  sem_t never;
  int timer = timerfd_create(CLOCK_REALTIME, 0);
  clock_gettime(CLOCK_REALTIME, &end);
  end.tv_sec += 3;
  sem_init(&never, 0, 0);
  timerfd_settime(timer, TFD_TIMER_ABSTIME, &(struct itimerspec){.it_value = end}, NULL);
  CHILD(TIMED("absolute", clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &end, NULL)));
  CHILD(TIMED("futex", sem_timedwait(&never, &end)));
  CHILD(TIMED("relative", sleep(3)));
  CHILD(TIMED("timerfd", read(timer, &(long){0}, 8)));
  sigprocmask(SIG_BLOCK, only(SIGHUP), NULL);
  TIMED("signal", sigwaitinfo(only(SIGHUP), NULL));
  pause();
}
