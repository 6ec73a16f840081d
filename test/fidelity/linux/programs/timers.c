// Clocks, sleeps and timers. A real timer may be late, so only lower bounds are printed.
#include "expression.h"
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/times.h>

static const long ms = 1000000, second = 1000000000;

static long now(clockid_t clock) {
  struct timespec time;
  return syscall(SYS_clock_gettime, clock, &time) ?: time.tv_sec * second + time.tv_nsec;
}

static void sleeps(clockid_t clock) {
  long end = now(clock) + 3 * ms;
  SHOW(clock_nanosleep(clock, TIMER_ABSTIME, &(struct timespec){end / second, end % second}, NULL));
  SHOW(now(clock) >= end);
  SHOW(clock_nanosleep(clock, 0, &(struct timespec){0, 2 * ms}, NULL));
  SHOW(now(clock) >= end + 2 * ms);
  SHOW(clock_nanosleep(clock, 0, &(struct timespec){0, second}, NULL));
}

static void clocks(void) {
  struct timeval day;
  SHOW(now(99));
  SHOW(clock_getres(CLOCK_MONOTONIC, NULL));
  SHOW(syscall(SYS_gettimeofday, &day, NULL));
  SHOW(labs(day.tv_sec - time(NULL)) < 100);
#ifdef SYS_time
  SHOW(labs(day.tv_sec - syscall(SYS_time, NULL)) < 100);
#endif
  for (clock_t start = clock(); clock() < start + 50;) continue;
  SHOW(getrusage(RUSAGE_SELF, &(struct rusage){}));
  SHOW(times(&(struct tms){}) > 0);
}

static void alarms(void) {
  struct itimerval value;
  SHOW(alarm(1000));
  SHOW(status_of(CHILD(_exit(alarm(0))), 0));
  SHOW(alarm(0) > 900);
  setitimer(ITIMER_REAL, &(struct itimerval){{500}, {0, 1000}}, NULL);
  SHOW(sigwaitinfo(only(SIGALRM), NULL));
  getitimer(ITIMER_REAL, &value);
  SHOW(value.it_interval.tv_sec == 500 && value.it_value.tv_sec > 400);
  SHOW(syscall(SYS_setitimer, ITIMER_REAL, NULL, &value));
  SHOW(value.it_interval.tv_sec);
  SHOW(alarm(0));
}

static void posix_timers(void) {
  timer_t timer;
  siginfo_t info;
  struct itimerspec value;
  SHOW(timer_create(CLOCK_MONOTONIC, &(struct sigevent){.sigev_signo = SIGALRM, .sigev_value = {42}}, &timer));
  SHOW(timer_settime(timer, 0, &(struct itimerspec){{0, ms}, {0, ms}}, NULL));
  usleep(10000);
  SHOW(sigwaitinfo(only(SIGALRM), &info));
  SHOW(info.si_code == SI_TIMER && info.si_int == 42 && info.si_overrun >= 8);
  usleep(1500);
  SHOW(timer_getoverrun(timer) == info.si_overrun);
  SHOW(timer_gettime(timer, &value) ?: value.it_interval.tv_nsec);
  SHOW(timer_delete(timer));
  SHOW(timer_delete(timer));
}

static void timer_files(void) {
  long count;
  struct itimerspec value;
  int timer = timerfd_create(CLOCK_REALTIME, 0);
  SHOW(read(timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK), &count, 8));
  SHOW(read(timer, &count, 4));
  timerfd_settime(timer, 0, &(struct itimerspec){{}, {0, ms}}, NULL);
  SHOW(read(timer, &count, 8) == 8 ? count : -1);
  timerfd_settime(timer, TFD_TIMER_ABSTIME, &(struct itimerspec){{1000}, {time(NULL) - 2500}}, NULL);
  SHOW(read(timer, &count, 8) == 8 ? count : -1);
  SHOW(timerfd_gettime(timer, &value) ?: value.it_value.tv_sec / 200);
  SHOW(timerfd_gettime(1, &value));
}

int main(void) {
  sigprocmask(SIG_BLOCK, only(SIGALRM), NULL);
  sleeps(CLOCK_MONOTONIC);
  sleeps(CLOCK_REALTIME);
  clocks();
  alarms();
  posix_timers();
  timer_files();
}
