// Futexes within and between processes, and System V IPC.
#include "expression.h"
#include <linux/futex.h>
#include <semaphore.h>
#include <sys/msg.h>
#include <sys/sem.h>
#include <sys/shm.h>

static int first, second;

static long futex(int *word, int operation, int value, long limit, int *other, int last) {
  return syscall(SYS_futex, word, operation, value, limit, other, last);
}

static void *wait_at_first(void *bits) { return (void *)futex(&first, FUTEX_WAIT_BITSET, 0, 0, NULL, (long)bits); }

static void operations(void) {
  pthread_t threads[3];
  SHOW(futex(&first, FUTEX_WAIT, 1, 0, NULL, 0));
  SHOW(futex(&first, FUTEX_WAIT, 0, (long)&(struct timespec){0, 1000}, NULL, 0));
  SHOW(futex(NULL, FUTEX_WAIT, 0, 0, NULL, 0));
  SHOW(futex(&first, FUTEX_CMP_REQUEUE, 0, 3, &second, 1));
  for (int i = 0; i < 3; i++) pthread_create(&threads[i], NULL, wait_at_first, (void *)(1L << i));
  for (int moved = 0; moved < 3; usleep(1000)) moved += futex(&first, FUTEX_CMP_REQUEUE, 0, 3, &second, 0);
  SHOW(futex(&first, FUTEX_WAKE, 3, 0, NULL, 0));
  // The child has the same address, but its own memory.
  status_of(CHILD(SHOW(futex(&second, FUTEX_WAKE, 3, 0, NULL, 0))), 0);
  SHOW(futex(&second, FUTEX_WAKE_BITSET, 3, 0, NULL, 2));
  SHOW(futex(&first, FUTEX_WAKE_OP, 1, 3, &second, FUTEX_OP(FUTEX_OP_ADD, 5, FUTEX_OP_CMP_EQ, 0)));
  SHOW(second);
  for (int i = 0; i < 3; i++) pthread_join(threads[i], NULL);
}

static void robust_mutex(int protocol) {
  struct { pthread_mutex_t mutex; sem_t locked; } *shared;
  pthread_mutexattr_t attributes;
  shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  pthread_mutexattr_init(&attributes);
  pthread_mutexattr_setpshared(&attributes, PTHREAD_PROCESS_SHARED);
  pthread_mutexattr_setrobust(&attributes, PTHREAD_MUTEX_ROBUST);
  pthread_mutexattr_setprotocol(&attributes, protocol);
  pthread_mutex_init(&shared->mutex, &attributes);
  sem_init(&shared->locked, 1, 0);
  CHILD(pthread_mutex_lock(&shared->mutex); sem_post(&shared->locked); usleep(2000); raise(SIGKILL));
  sem_wait(&shared->locked);
  SHOW(pthread_mutex_lock(&shared->mutex));
  pthread_mutex_consistent(&shared->mutex);
  pid_t child = CHILD(_exit(pthread_mutex_lock(&shared->mutex)));
  usleep(2000);
  SHOW(pthread_mutex_unlock(&shared->mutex));
  SHOW(status_of(child, 0));
}

static void *exit_clearing(void *word) {
  syscall(SYS_set_tid_address, word);
  usleep(2000);
  return (void *)syscall(SYS_exit, 0);
}

// The exit of a thread wakes a waiter in another process.
static void shared_tid_address(void) {
  int *word = mmap(NULL, sizeof *word, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  *word = 1;
  pid_t child = CHILD(pthread_create(&(pthread_t){0}, NULL, exit_clearing, word); pause());
  SHOW(futex(word, FUTEX_WAIT, 1, (long)&(struct timespec){60}, NULL, 0) < 0 && errno == ETIMEDOUT);
  SHOW(*word);
  kill(child, SIGKILL);
}

static void shared_memory(void) {
  struct shmid_ds status;
  int id = shmget(IPC_PRIVATE, 100, 0600);
  sem_t *here = shmat(id, NULL, 0), *there = shmat(id, NULL, 0);
  SHOW(shmctl(id, IPC_STAT, &status) ?: status.shm_nattch + status.shm_segsz);
  struct shmid_ds by_index;
  for (int index = 0; index < 4096 && shmctl(index, SHM_STAT, &by_index) != id; index++);
  SHOW(by_index.shm_ctime == status.shm_ctime);
  SHOW(shmctl(id, IPC_RMID, NULL));
  sem_init(here, 1, 0);
  CHILD(usleep(2000); sem_post(there));
  SHOW(sem_wait(here));
  SHOW(shmdt(here));
}

static void semaphores(void) {
  int id = semget(IPC_PRIVATE, 1, 0600);
  SHOW(semop(id, &(struct sembuf){0, -1, IPC_NOWAIT}, 1));
  SHOW(semtimedop(id, &(struct sembuf){0, -1}, 1, &(struct timespec){0, 1000}));
  SHOW(semctl(id, 0, SETVAL, 1));
  pid_t child = CHILD(semop(id, &(struct sembuf){0, -1, SEM_UNDO}, 1); pause());
  SHOW(semop(id, &(struct sembuf){0, 0}, 1));
  CHILD(usleep(2000); kill(child, SIGKILL));
  SHOW(semop(id, &(struct sembuf){0, -1}, 1));
  struct semid_ds by_id, by_index;
  semctl(id, 0, IPC_STAT, &by_id);
  for (int index = 0; index < 4096 && semctl(index, 0, SEM_STAT, &by_index) != id; index++);
  SHOW(by_index.sem_ctime == by_id.sem_ctime);
  SHOW(semctl(id, 0, IPC_RMID));
}

// IPC_NOWAIT counts only on the first operation that cannot proceed.
static void mixed_nowait(void) {
  int id = semget(IPC_PRIVATE, 2, 0600);
  SHOW(semop(id, (struct sembuf[]){{0, 1}, {0, 0, IPC_NOWAIT}, {1, -1}}, 3));
  CHILD(usleep(2000); semop(id, &(struct sembuf){1, 1}, 1));
  SHOW(semop(id, (struct sembuf[]){{0, 0, IPC_NOWAIT}, {1, -1}}, 2));
  CHILD(usleep(2000); semop(id, &(struct sembuf){1, 1}, 1));
  SHOW(semop(id, (struct sembuf[]){{1, -1}, {0, -1, IPC_NOWAIT}}, 2));
  SHOW(semctl(id, 1, GETVAL));
  SHOW(semctl(id, 0, IPC_RMID));
}

static void messages(void) {
  struct { long type; char text[8]; } message = {5, "hello"};
  int id = msgget(IPC_PRIVATE, 0600);
  SHOW(msgrcv(id, &message, 8, 0, IPC_NOWAIT));
  CHILD(usleep(2000); msgsnd(id, &message, 6, 0));
  SHOW(msgrcv(id, &message, 8, 5, 0));
  struct msqid_ds by_id, by_index;
  msgctl(id, IPC_STAT, &by_id);
  for (int index = 0; index < 4096 && msgctl(index, MSG_STAT, &by_index) != id; index++);
  SHOW(by_index.msg_ctime == by_id.msg_ctime);
  SHOW(msgctl(id, IPC_RMID, NULL));
}

int main(void) {
  operations();
  robust_mutex(PTHREAD_PRIO_NONE);
  robust_mutex(PTHREAD_PRIO_INHERIT);
  shared_tid_address();
  shared_memory();
  semaphores();
  mixed_nowait();
  messages();
}
