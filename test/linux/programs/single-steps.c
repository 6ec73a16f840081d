// Two threads do everything that could reveal single steps, or that single steps could break.
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <x86intrin.h>

enum { rounds = 30, trapFlag = 0x100 };
static _Atomic int traps, flagged, calls;
static pthread_barrier_t start;

static void onTrap(int signal) {
  traps += signal == SIGTRAP;
}

static void *work(void *unused) {
  sigset_t trap;
  sigemptyset(&trap);
  sigaddset(&trap, SIGTRAP);
  for (int round = 0; round < rounds; round++) {
    pthread_sigmask(SIG_BLOCK, &trap, NULL);
    pthread_barrier_wait(&start);
    flagged += (__readeflags() & trapFlag) != 0;
    __writeeflags(__readeflags());
    // The real kernel handles this call without a stop.
    calls += munmap(mmap(NULL, 1, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0), 1) == 0;
    pthread_sigmask(SIG_UNBLOCK, &trap, NULL);
    __asm__ volatile("int3");
  }
  return unused;
}

int main(void) {
  pthread_t other;
  signal(SIGTRAP, onTrap);
  pthread_barrier_init(&start, NULL, 2);
  pthread_create(&other, NULL, work, NULL);
  work(NULL);
  pthread_join(other, NULL);
  printf("%d traps, %d calls, %d times the trap flag\n", traps, calls, flagged);
}
