// Two tellers add to one balance. With the argument `racy`, they release the lock between the read and the write.
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { rounds = 30, deposits = 100 };
static volatile int isLocked;
static int balance, isRacy;
static pthread_barrier_t start;

static void lock(void) {
  while (__atomic_exchange_n(&isLocked, 1, __ATOMIC_SEQ_CST)) sched_yield();
}

static void unlock(void) {
  __atomic_exchange_n(&isLocked, 0, __ATOMIC_SEQ_CST);
}

static void *teller(void *unused) {
  pthread_setname_np(pthread_self(), "teller");
  for (int round = 0; round < rounds; round++) {
    pthread_barrier_wait(&start);
    // Single steps reach this use of the lock, but not the deposits.
    lock();
    unlock();
    for (volatile int work = 0; work < 100000; work++) {}
    for (int deposit = 0; deposit < deposits; deposit++) {
      lock();
      int seen = balance;
      if (isRacy) {
        unlock();
        lock();
      }
      balance = seen + 1;
      unlock();
    }
  }
  return unused;
}

int main(int count, char **arguments) {
  pthread_t threads[2];
  isRacy = count > 1 && strcmp(arguments[1], "racy") == 0;
  pthread_barrier_init(&start, NULL, 2);
  for (int nth = 0; nth < 2; nth++) pthread_create(&threads[nth], NULL, teller, NULL);
  for (int nth = 0; nth < 2; nth++) pthread_join(threads[nth], NULL);
  puts(balance == 2 * rounds * deposits ? "balanced" : "deposits are lost");
  return balance != 2 * rounds * deposits;
}
