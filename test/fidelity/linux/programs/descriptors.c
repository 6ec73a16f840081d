#include "readiness.h"
#include <sys/eventfd.h>
#include <sys/sendfile.h>
#include <sys/uio.h>

static void duplicates(void) {
  SHOW(pipe2(ends, O_CLOEXEC));
  SHOW(dup(ends[0]));
  SHOW(fcntl(ends[0], F_GETFD));
  SHOW(dup2(ends[0], 20));
  SHOW(fcntl(20, F_GETFD));
  SHOW(dup3(20, 20, 0));
  SHOW(dup2(99, 99));
  SHOW(fcntl(20, F_DUPFD_CLOEXEC, 20));
  SHOW(ioctl(20, FIONBIO, &(int){1}));
  SHOW(fcntl(ends[0], F_GETFL));
  SHOW(isatty(20));
  SHOW(dup3(1, 8, 0) + dup3(1, 9, O_CLOEXEC));
  SHOW(system("exec 2>/dev/null; echo inherited >&8; echo leaked >&9") != 0);
  SHOW(close_range(3, ~0, 0));
  SHOW(close(20));
}

static void pipes(void) {
  pipe2(ends, O_NONBLOCK);
  SHOW(read(ends[0], buffer, 1));
  SHOW(read(ends[0], buffer, 0));
  SHOW(read(ends[1], buffer, 1));
  SHOW(pread(ends[0], buffer, 1, 0));
  SHOW(writev(ends[1], (struct iovec[]){{"ab", 2}, {NULL, 0}, {"cde", 3}}, 3));
  SHOW(unread(ends[0]));
  SHOW(readv(ends[0], (struct iovec[]){{buffer + 4, 1}, {buffer, 9}}, 2));
  SHOW(strcmp(buffer, "bcdea"));
  SHOW(write(ends[1], buffer, 100000));
  SHOW(ready(ends[1]));
  SHOW(read(ends[0], buffer, 10));
  SHOW(write(ends[1], buffer, 20));
  SHOW(fcntl(ends[1], F_SETPIPE_SZ, 100000));
  close(ends[0]);
  SHOW(ready(ends[1]));
  SHOW(status_of(CHILD(write(ends[1], "a", 1)), 0));
  pipe(ends);
  SHOW(bulk_transfer(ends[1], ends[0]));
  SHOW(ready(ends[0]));
}

static void copies(void) {
  int file = open("file", O_RDWR | O_CREAT, 0600);
  off_t offset = 4;
  pwrite(file, "abcdef", 6, 0);
  pipe(ends);
  SHOW(sendfile(ends[1], file, &offset, 100));
  SHOW(sendfile(ends[1], file, NULL, 2));
  SHOW(splice(file, NULL, ends[1], NULL, 1, 0));
  SHOW(splice(ends[0], NULL, file, &offset, 100, 0));
  SHOW(splice(ends[0], NULL, file, NULL, 100, SPLICE_F_NONBLOCK));
  SHOW(offset);
  SHOW(read(file, buffer, 100));
  SHOW(strcmp(buffer, "defefabc"));
  SHOW(watch(epoll_create(1), EPOLL_CTL_ADD, file, EPOLLIN));
}

static void epolls(void) {
  int epoll = epoll_create1(0), outer = epoll_create1(0), counter = eventfd(2, EFD_SEMAPHORE);
  SHOW(watch(epoll, EPOLL_CTL_MOD, counter, EPOLLIN));
  SHOW(watch(epoll, EPOLL_CTL_ADD, counter, EPOLLIN));
  SHOW(watch(epoll, EPOLL_CTL_ADD, counter, EPOLLIN));
  SHOW(watch(outer, EPOLL_CTL_ADD, epoll, EPOLLIN));
  SHOW(watch(epoll, EPOLL_CTL_ADD, outer, EPOLLIN));
  SHOW(read(counter, buffer, 4));
  unsigned modes[] = {EPOLLET, EPOLLONESHOT, 0};
  for (int index = 0; index < 3; index++) {
    watch(epoll, EPOLL_CTL_MOD, counter, EPOLLIN | modes[index]);
    SHOW(next_events(epoll, 0));
    SHOW(read(counter, buffer, 8) + buffer[0]);
    SHOW(next_events(epoll, 1));
    eventfd_write(counter, 1);
    SHOW(next_events(outer, 0));
    SHOW(next_events(epoll, 0));
  }
  int copy = dup(counter);
  close(counter);
  SHOW(next_events(epoll, 0));
  close(copy);
  SHOW(next_events(epoll, 0));
  SHOW(ready(copy));
}

static void on_signal(int signal) { SHOW(signal); }

static void waits(void) {
  fd_set readable = {0}, writable = {0};
  struct timeval time = {0, 2000};
  pipe(ends);
  FD_SET(ends[0], &readable);
  SHOW(select(64, &readable, NULL, NULL, &time));
  SHOW(time.tv_usec + FD_ISSET(ends[0], &readable));
  FD_SET(ends[0], &readable);
  CHILD(usleep(1000); write(ends[1], "a", 1));
  SHOW(select(64, &readable, NULL, NULL, NULL));
  FD_SET(ends[1], &writable);
  SHOW(select(64, &readable, &writable, NULL, NULL));
  FD_SET(60, &writable);
  SHOW(select(64, NULL, &writable, NULL, NULL));
  signal(SIGUSR1, on_signal);
  sigprocmask(SIG_BLOCK, only(SIGUSR1), NULL);
  raise(SIGUSR1);
  SHOW(ppoll(NULL, 0, NULL, only(SIGUSR2)));
  raise(SIGUSR1);
  SHOW(pselect(0, NULL, NULL, NULL, NULL, only(SIGUSR2)));
  raise(SIGUSR1);
  SHOW(epoll_pwait(epoll_create(1), (void *)buffer, 1, -1, only(SIGUSR2)));
}

int main(void) {
  close_range(3, ~0, 0);
  duplicates();
  pipes();
  copies();
  epolls();
  waits();
}
