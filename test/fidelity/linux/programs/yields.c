// Uses sched_yield(2) and the clock without waiting for anything but its own threads. Prints how long that takes.
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include "processor.h"

#define WHEN(name) if (strcmp(args[1], name) == 0)

// An atomic instruction could be preempted.
static volatile int turn;

static long nowNs(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000000 + now.tv_nsec;
}

// It has the same state at each yield.
static void *answer(void *unused) {
  for (;; sched_yield()) turn = 0;
}

int main(int count, char **args) {
  long startNs = nowNs();
  WHEN("compute") for (int i = 0; i < 3000; i++) sched_yield();
  WHEN("turns") {
    pthread_t other;
    pthread_create(&other, NULL, answer, NULL);
    for (int i = 0; i < 1000; i++) for (turn = 1; turn != 0;) sched_yield();
  }
  WHEN("backoff") for (int pauses = 1; pauses <= 4096; pauses *= 2, nowNs(), nowNs())
    for (int i = 0; i < pauses; i++) __asm__ volatile(PAUSE);
#ifdef __x86_64__
  WHEN("pause") {
    extern const volatile unsigned char spin[];
    // The pause is in the second loop of the process, and has a frame of its own.
    for (int i = 0; i < 100; i++) sched_yield();
    *(volatile char *)__builtin_alloca(count * 64) = 0;
    for (int i = 0; i < 20; i++, sched_yield()) __asm__ volatile("spin: pause");
    printf("%x %x\n", spin[0], spin[1]);
  }
#endif
  printf("%ld ms\n", (nowNs() - startNs) / 1000000);
}
