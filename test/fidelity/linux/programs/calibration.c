// Multiplies the rounds of a loop until they take long enough. Arguments: the clock, the work of a round, the factor,
// the time in nanoseconds, and the reads of the clock before the loop.
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include "processor.h"

static const char *source;
static volatile int sink;

static long nowNs(void) {
  if (strcmp(source, "counter") == 0) return read_counter();
  struct timespec now;
  clock_gettime(strcmp(source, "processor") == 0 ? CLOCK_PROCESS_CPUTIME_ID : CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000000 + now.tv_nsec;
}

int main(int count, char **args) {
  source = args[1];
  int isCall = strcmp(args[2], "getcpu") == 0;
  long rounds = 8, tookNs, startNs = nowNs();
  for (int reads = atoi(args[5]); reads > 0; reads--) nowNs();
  do {
    rounds *= atof(args[3]);
    tookNs = nowNs();
    for (long i = 0; i < rounds; i++) sink = isCall ? sched_getcpu() : 1;
    tookNs = nowNs() - tookNs;
  } while (tookNs <= atol(args[4]));
  printf("%ld ns in all, %ld rounds\n", nowNs() - startNs, rounds);
}
