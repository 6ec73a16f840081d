// Polls without waiting, in the way that its first argument names, until another thread writes to a socket after 20 s.
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define WHEN(name) if (strcmp(args[1], name) == 0)
#define PAIRS 8

static int pairs[PAIRS][2];
static volatile long writtenUs;

static long nowUs(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

static void *writeLater(void *unused) {
  usleep(20003000);
  writtenUs = nowUs();
  write(pairs[PAIRS - 1][1], "x", 1);
  return NULL;
}

int main(int count, char **args) {
  for (int i = 0; i < PAIRS; i++) socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, pairs[i]);
  int last = pairs[PAIRS - 1][0], epoll = epoll_create1(0);
  struct epoll_event event = {EPOLLIN};
  epoll_ctl(epoll, EPOLL_CTL_ADD, last, &event);
  long rounds = 0;
  char byte;

  WHEN("compute") {
    long startUs = nowUs();
    for (int job = 0; job < 3; job++, epoll_wait(epoll, &event, 1, 1))
      for (int step = 0; step < 4000; step++) epoll_wait(epoll, &event, 1, 0);
    printf("%ld ms\n", (nowUs() - startUs) / 1000);
    return 0;
  }

  pthread_t writer;
  pthread_create(&writer, NULL, writeLater, NULL);
  WHEN("epoll") while (epoll_wait(epoll, &event, 1, 0) == 0) rounds++;
  WHEN("recv-each") while (recv(pairs[rounds % PAIRS][0], &byte, 1, 0) < 0) rounds++;
  WHEN("poll-each") while (poll(&(struct pollfd){pairs[rounds % PAIRS][0], POLLIN}, 1, 0) == 0) rounds++;
  WHEN("select-writable") for (fd_set readable = {}, writable = {}; !FD_ISSET(last, &readable); rounds++) {
    FD_SET(last, &readable);
    FD_SET(last, &writable);
    select(last + 1, &readable, &writable, NULL, NULL);
  }
  WHEN("sleep-0") for (; !writtenUs; rounds++) usleep(0);
  WHEN("yield") for (; !writtenUs; rounds++) sched_yield();
  WHEN("clock-call") for (struct timespec now; !writtenUs; rounds++) syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &now);
  printf("%ld rounds\n%ld us late\n", rounds, nowUs() - writtenUs);
}
