// Waits in user space for another thread, in the way that its first argument names.
#include <pthread.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>
#include "processor.h"

#define WHEN(name) if (strcmp(how, name) == 0)

static const char *how;
static long delayMs;
static atomic_int *flag, turn;
static int narrow;
static long bytes;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_spinlock_t spinlock;

static long nowNs(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000000 + now.tv_nsec;
}

static void onAlarm(int unused) { *flag = 1; }

static void *finish(void *unused) {
  usleep(delayMs * 1000);
  WHEN("turns") for (int i = 0; i < 20; i++, turn = 0) while (turn != 1) {}
  pthread_mutex_lock(&mutex);
  pthread_spin_lock(&spinlock);
  *flag = 1;
  pthread_spin_unlock(&spinlock);
  pthread_mutex_unlock(&mutex);
  return NULL;
}

int main(int count, char **args) {
  how = args[1];
  delayMs = atol(args[2]);
  flag = mmap(NULL, sizeof *flag, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  pthread_spin_init(&spinlock, 0);
  pthread_setname_np(pthread_self(), "waiter");
  long startNs = nowNs(), rounds = 0;
  pthread_t other;
  if (strcmp(how, "signal") == 0) {
    signal(SIGALRM, onAlarm);
    ualarm(delayMs * 1000, 0);
  } else if (strcmp(how, "process") != 0) {
    pthread_create(&other, NULL, finish, NULL);
  } else if (fork() == 0) {
    finish(NULL);
    _exit(0);
  }

  WHEN("pause") while (!*flag) __asm__ volatile(PAUSE);
  WHEN("mutex") for (int seen = 0; !seen; pthread_mutex_unlock(&mutex)) pthread_mutex_lock(&mutex), seen = *flag;
  WHEN("spinlock") for (int seen = 0; !seen; pthread_spin_unlock(&spinlock)) pthread_spin_lock(&spinlock), seen = *flag;
  WHEN("backoff") while (!*flag) for (volatile int i = 0; i < 20; i++) {}
  WHEN("clock") while (!*flag) rounds++, nowNs();
  WHEN("counter") while (!*flag) rounds++, read_counter();
  WHEN("yield") while (!*flag) sched_yield();
  WHEN("poll-and-yield") while (!*flag) poll(NULL, 0, 0), sched_yield();
  WHEN("count-and-yield") while (!*flag) rounds++, sched_yield();
  WHEN("turns") for (; rounds < 20; rounds++) for (turn = 1; turn != 0;) {}
  WHEN("count-in-register") for (; !*flag; rounds++) __asm__ volatile("" : "+r"(rounds));
  // GCC 16 compiles `sum++` to one addition in memory, which never reads the count.
  WHEN("count-in-memory") for (volatile long sum = 0; !*flag && sum >= 0;) sum++;
  WHEN("statistics") {
    static atomic_long sums[2];
    while (!*flag) sums[0] += 3, sums[1]--;
    rounds = sums[0] ^ sums[1];
    if (sums[0] != -3 * sums[1]) abort();
  }
#ifdef __aarch64__
  WHEN("count-in-vector") for (double sum = 0; !*flag;) __asm__ volatile("fadd %d0, %d0, %d1" : "+w"(sum) : "w"(1.0));
#else
  WHEN("count-in-vector") for (double sum = 0; !*flag;) __asm__ volatile("addsd %1, %0" : "+x"(sum) : "x"(1.0));
  WHEN("count-in-narrow-counter") while (!*flag) __asm__ volatile("incl %0" : "+m"(narrow));
  WHEN("count-in-fast-counter") while (!*flag) __asm__ volatile("addq $1000003, %0" : "+m"(bytes));
  // Only the highest lane of an AVX register changes.
  WHEN("compute-in-lane") {
    static const double start[4] = {0, 0, 0, 1e8}, step[4] = {0, 0, 0, 1};
    __asm__ volatile("vmovupd %0, %%ymm0; 1: vsubpd %1, %%ymm0, %%ymm0; vtestpd %%ymm0, %%ymm0; jz 1b; vzeroupper"
                     : : "m"(start), "m"(step) : "xmm0");
    printf("interrupted %d\n", *flag);
  }
  // Its registers repeat, and it ends by itself.
  WHEN("compute") {
    static long left = 200000000;
    __asm__ volatile("1: subq $1, %0; jz 2f; or $1, %%eax; jmp 1b; 2:" : "+m"(left) : : "eax");
    printf("interrupted %d\n", *flag);
  }
#endif
  while (!*flag) {}
  printf("done after %ld ms\n%ld rounds, %ld ns\n", (nowNs() - startNs) / 1000000, rounds, nowNs() - startNs);
}
