// Two threads do everything that could reveal single steps, or that single steps could break.
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#ifdef __x86_64__
#include <x86intrin.h>
#endif

enum { rounds = 30, trapFlag = 0x100 };
static _Atomic int traps, flagged, calls;
static __int128 pair;
static pthread_barrier_t start;

static void onTrap(int signal, siginfo_t *info, void *context) {
  traps += signal == SIGTRAP;
#ifdef __aarch64__
  ((ucontext_t *)context)->uc_mcontext.pc += 4;
#endif
}

static void *work(void *unused) {
  sigset_t trap;
  sigemptyset(&trap);
  sigaddset(&trap, SIGTRAP);
  for (int round = 0; round < rounds; round++) {
    pthread_sigmask(SIG_BLOCK, &trap, NULL);
    pthread_barrier_wait(&start);
#ifdef __x86_64__
    flagged += (__readeflags() & trapFlag) != 0;
    __writeeflags(__readeflags());
#else
    // Stepping clears the exclusive monitor, so this loop could be endless, or lose a count.
    long low, high, failed;
    __asm__ volatile("1: ldaxp %0, %1, %3; add %0, %0, 1; add %1, %1, 2; stlxp %w2, %0, %1, %3; cbnz %w2, 1b"
                     : "=&r"(low), "=&r"(high), "=&r"(failed), "+Q"(pair));
    calls += high == 2 * low;
#endif
    // The real kernel handles this call without a stop.
    calls += munmap(mmap(NULL, 1, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0), 1) == 0;
    pthread_sigmask(SIG_UNBLOCK, &trap, NULL);
#ifdef __x86_64__
    __asm__ volatile("int3");
#else
    __asm__ volatile("brk 0");
#endif
  }
  return unused;
}

int main(void) {
  pthread_t other;
  sigaction(SIGTRAP, &(struct sigaction){.sa_sigaction = onTrap, .sa_flags = SA_SIGINFO}, NULL);
  pthread_barrier_init(&start, NULL, 2);
  pthread_create(&other, NULL, work, NULL);
  work(NULL);
  pthread_join(other, NULL);
  printf("%d traps, %d calls, %d times the trap flag, %ld pairs\n", traps, calls, flagged, (long)pair);
}
