// A process that stops itself, and the effect of a stop and SIGCONT on blocked calls. See signal(7).
#include "expression.h"
#include <netinet/in.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/msg.h>
#include <sys/sem.h>
#include <sys/socket.h>

static char bytes[1 << 20];
static int pair[2], ends[2], semaphore, queue;

// The child blocks in the call, and is stopped. `meanwhile` runs before SIGCONT, and `afterwards` later.
// In the simulator, the ignored SIGURG wakes sigtimedwait, so that the stop comes between two waits.
#define STOP_IN(call, meanwhile, afterwards) ({ \
  int started[2]; \
  pipe(started); \
  pid_t child = CHILD(write(started[1], "", 1); show(#call ", " #meanwhile, call)); \
  read(started[0], bytes, 1), usleep(100000); \
  raise(SIGURG), kill(child, SIGSTOP), status_of(child, WUNTRACED), meanwhile; \
  kill(child, SIGCONT), usleep(20000), afterwards; \
  status_of(child, 0); })

static void nothing(void) {}
static void send_byte(void) { write(pair[1], "", 1); }
static void post(void) { semop(semaphore, &(struct sembuf){0, 1}, 1); }
static void *stop(void *unused) { return usleep(100000), raise(SIGSTOP), NULL; }

static void self_stop(void) {
  pid_t child = CHILD(SHOW(raise(SIGSTOP)); SHOW(kill(getpid(), SIGSTOP)));
  for (int i = 0; i < 2; i++) SHOW(status_of(child, WUNTRACED)), kill(child, SIGCONT);
  SHOW(status_of(child, 0));
  // The stop also interrupts the other threads.
  sigset_t *awaited = only(SIGUSR1);
  child = CHILD(pthread_create(&(pthread_t){0}, NULL, stop, NULL); SHOW(sigtimedwait(awaited, NULL, &(struct timespec){2})));
  SHOW(status_of(child, WUNTRACED)), kill(child, SIGCONT);
  SHOW(status_of(child, 0));
}

static void calls_that_continue(void) {
  STOP_IN(usleep(200000), nothing(), nothing());
  STOP_IN(poll(&(struct pollfd){pair[0], POLLIN}, 1, 5000), nothing(), send_byte());
  read(pair[0], bytes, 1);
  STOP_IN(read(pair[0], bytes, 1), nothing(), send_byte());
  STOP_IN(msgrcv(queue, bytes, 1, 0, 0), nothing(), msgsnd(queue, (long[]){1, 0}, 1, 0));
}

// The call ends at the stop, so an event during the stop comes too late.
static void calls_that_end(void) {
  struct epoll_event event = {EPOLLIN};
  struct sembuf take = {0, -1};
  int epoll = epoll_create1(0), listener = socket(AF_INET, SOCK_STREAM, 0);
  epoll_ctl(epoll, EPOLL_CTL_ADD, pair[0], &event);
  listen(listener, 1);
  setsockopt(listener, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){2}, sizeof(struct timeval));
  setsockopt(pair[0], SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){2}, sizeof(struct timeval));
  STOP_IN(accept(listener, NULL, NULL), nothing(), nothing());
  STOP_IN(epoll_wait(epoll, &event, 1, 2000), nothing(), nothing());
  STOP_IN(epoll_wait(epoll, &event, 1, -1), send_byte(), nothing());
  read(pair[0], bytes, 1);
  STOP_IN(read(pair[0], bytes, 1), send_byte(), nothing());
  STOP_IN(sigtimedwait(only(SIGUSR1), NULL, &(struct timespec){2}), nothing(), nothing());
  STOP_IN(semtimedop(semaphore, &take, 1, &(struct timespec){2}), nothing(), nothing());
  STOP_IN(semop(semaphore, &take, 1), post(), nothing());
  // The write is short, although the reader makes room.
  STOP_IN(write(ends[1], bytes, 100000), read(ends[0], bytes, sizeof bytes), nothing());
}

int main(void) {
  socketpair(AF_UNIX, SOCK_STREAM, 0, pair), pipe(ends);
  semaphore = semget(IPC_PRIVATE, 1, 0600), queue = msgget(IPC_PRIVATE, 0600);
  self_stop();
  calls_that_continue();
  calls_that_end();
  semctl(semaphore, 0, IPC_RMID), msgctl(queue, IPC_RMID, NULL);
}
