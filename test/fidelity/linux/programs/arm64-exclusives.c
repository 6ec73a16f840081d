// Waits in a loop with a 128-bit compare-and-swap as LLVM emits it. If the comparison fails, a second store-exclusive
// writes the old value back.
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

static volatile int done;
static __int128 pair = 7;

static void *finish(void *unused) {
  usleep(1000);
  done = 1;
  return unused;
}

int main(void) {
  pthread_t other;
  pthread_create(&other, NULL, finish, NULL);
  for (long low, high, status; !done;)
    __asm__ volatile("1: ldaxp %0, %1, %3; orr %2, %0, %1; cbnz %2, 2f; stlxp %w2, xzr, xzr, %3; cbnz %w2, 1b; b 3f;"
                     "2: stlxp %w2, %0, %1, %3; cbnz %w2, 1b; 3:"
                     : "=&r"(low), "=&r"(high), "=&r"(status), "+Q"(pair) : : "memory");
  pthread_join(other, NULL);
  printf("the wait ends, and the pair is %d\n", (int)pair);
}
