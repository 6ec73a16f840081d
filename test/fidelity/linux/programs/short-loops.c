// Loops that end after few rounds on Linux.
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <time.h>

static long milliseconds(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

// MariaDB measures the resolution of its clocks in this way.
static int sees_tick(void) {
  for (int round = 0; round < 1000000; round++) {
    long first = milliseconds();
    if (milliseconds() != first) return 1;
  }
  return 0;
}

static _Atomic int turn;

// Returns the number of short waits. A few are long, if the other thread is preempted.
static void *take_turns(void *player) {
  long short_waits = 0;
  for (int round = 0; round < 100; round++) {
    int yields = 0;
    for (; turn != (long)player; yields++) sched_yield();
    short_waits += yields < 10;
    turn = !player;
  }
  return (void *)short_waits;
}

int main(void) {
  // The second call makes its pairs one read later.
  printf("sees a tick: %d\n", sees_tick());
  milliseconds();
  printf("sees a tick: %d\n", sees_tick());

  pthread_t other;
  pthread_create(&other, NULL, take_turns, (void *)1);
  printf("a yield lets the other thread run: %d\n", (long)take_turns(0) > 80);
  return pthread_join(other, NULL);
}
