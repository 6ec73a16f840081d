// The robust list at execve(2), and damaged lists at the exit of a thread.
#include "expression.h"
#include <linux/futex.h>
#include <semaphore.h>

static struct { pthread_mutex_t mutex; sem_t locked; } *shared;

static void new_mutex(int protocol) {
  pthread_mutexattr_t attributes;
  shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  pthread_mutexattr_init(&attributes);
  pthread_mutexattr_setpshared(&attributes, PTHREAD_PROCESS_SHARED);
  pthread_mutexattr_setrobust(&attributes, PTHREAD_MUTEX_ROBUST);
  pthread_mutexattr_setprotocol(&attributes, protocol);
  pthread_mutex_init(&shared->mutex, &attributes);
  sem_init(&shared->locked, 1, 0);
}

static void lock(void) { pthread_mutex_lock(&shared->mutex); }
static void *lock_and_pause(void *unused) { lock(), pause(); return NULL; }
static void start(void *(*body)(void *)) { pthread_create(&(pthread_t){0}, NULL, body, NULL); }

// The delay lets the parent start to wait.
static void *exec(void *unused) { sem_post(&shared->locked), usleep(5000), _exit(execl("./main", "main", "pause", NULL)); }

static void leader_owns(void) { lock(), exec(NULL); }
static void other_thread_owns(void) {
  start(lock_and_pause);
  while (shared->mutex.__data.__lock == 0) usleep(1000);
  exec(NULL);
}
static void other_thread_execs(void) { lock(), start(exec), pause(); }
static void other_thread_waits(void) { lock(), start(lock_and_pause), usleep(5000), exec(NULL); }

// The new program never ends, so only execve(2) can release the mutex.
static int lock_after(void (*body)(void), int protocol) {
  new_mutex(protocol);
  pid_t child = CHILD(body());
  sem_wait(&shared->locked);
  int result = pthread_mutex_timedlock(&shared->mutex, &(struct timespec){time(NULL) + 20});
  kill(child, SIGKILL), status_of(child, 0);
  return result;
}

static void failed_exec(void) {
  static char too_long[100000];
  char *args[100] = {NULL};
  memset(too_long, 'x', sizeof too_long - 1);
  for (int i = 0; i < 99; i++) args[i] = too_long;
  new_mutex(PTHREAD_PRIO_NONE);
  lock();
  SHOW(execv("./main", args));
  SHOW(shared->mutex.__data.__lock == gettid());
  SHOW(pthread_mutex_unlock(&shared->mutex));
}

enum damage { NONE, NULL_LINK, UNMAPPED_LINK, MISALIGNED_LINK, CYCLE, READ_ONLY_FUTEX, BAD_PENDING, BAD_TID_ADDRESS, EXEC_IN_THREAD };
static struct entry { void *next; int futex; } *entries;

static void *outlive_leader(void *unused) { usleep(5000), _exit(0); }

// execve(2) gives this thread the id of the leader first, so entry 0 has another owner.
static void *exec_with_list(void *head) {
  syscall(SYS_set_robust_list, head, sizeof(struct robust_list_head));
  entries[0].futex = gettid();
  _exit(execl("./main", "main", "exit", NULL));
}

// The list has the entries 0 to 2, and entry 3 is pending. The damage follows entry 1.
static void exit_with_list(enum damage damage) {
  static struct robust_list_head head;
  struct entry *bad = (void *)8, *extra = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  head = (struct robust_list_head){{(void *)entries}, sizeof(void *), (void *)(damage == BAD_PENDING ? bad : entries + 3)};
  for (int i = 0; i < 4; i++) entries[i] = (struct entry){i < 2 ? (void *)(entries + i + 1) : &head, gettid()};
  if (damage == NULL_LINK) entries[1].next = NULL;
  if (damage == UNMAPPED_LINK) entries[1].next = bad;
  if (damage == CYCLE) entries[1].next = entries;
  if (damage == MISALIGNED_LINK) entries[1].next = memcpy((char *)extra + 2, entries + 2, sizeof *extra);
  if (damage == READ_ONLY_FUTEX) entries[1].next = memcpy(extra, entries + 2, sizeof *extra), mprotect(extra, 4096, PROT_READ);
  if (damage == EXEC_IN_THREAD) pthread_create(&(pthread_t){0}, NULL, exec_with_list, &head), pause();
  syscall(SYS_set_robust_list, &head, sizeof head);
  if (damage == BAD_TID_ADDRESS) start(outlive_leader), syscall(SYS_set_tid_address, bad);
  syscall(SYS_exit, 0);
}

// Has one decimal digit for each entry: 1 if released, 2 if not.
static int released(enum damage damage) {
  entries = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  status_of(CHILD(exit_with_list(damage)), 0);
  int digits = 0;
  for (int i = 0; i < 4; i++) digits = 10 * digits + (entries[i].futex == FUTEX_OWNER_DIED ? 1 : 2);
  return digits;
}

int main(int count, char **args) {
  if (count > 1) return strcmp(args[1], "pause") == 0 ? pause() : 0;
  SHOW(lock_after(leader_owns, PTHREAD_PRIO_NONE));
  SHOW(lock_after(leader_owns, PTHREAD_PRIO_INHERIT));
  SHOW(lock_after(other_thread_owns, PTHREAD_PRIO_NONE));
  SHOW(lock_after(other_thread_execs, PTHREAD_PRIO_NONE));
  SHOW(lock_after(other_thread_waits, PTHREAD_PRIO_NONE));
  failed_exec();
  SHOW(released(NONE));
  SHOW(released(NULL_LINK));
  SHOW(released(UNMAPPED_LINK));
  SHOW(released(MISALIGNED_LINK));
  SHOW(released(CYCLE));
  SHOW(released(READ_ONLY_FUTEX));
  SHOW(released(BAD_PENDING));
  SHOW(released(BAD_TID_ADDRESS));
  SHOW(released(EXEC_IN_THREAD));
}
