// Record locks of processes and of descriptions, and flock(2).
#include "expression.h"
#include <fcntl.h>
#include <sys/file.h>

static int lock(int file, int command, short type, long start, long length) {
  return fcntl(file, command, &(struct flock){.l_type = type, .l_start = start, .l_len = length});
}

static void list_locks(int file) {
  for (long offset = 0; offset < 40; offset += 5) {
    struct flock held = {.l_type = F_WRLCK, .l_start = offset, .l_len = 1};
    fcntl(file, F_OFD_GETLK, &held);
    printf(" %d:%ld+%ld%s", held.l_type, held.l_start, held.l_len, held.l_pid == getpid() ? "(mine)" : "");
  }
  puts("");
}

// Exactly one of two processes notices the deadlock. Its exit lets the other continue.
static void deadlock(int file) {
  int deadlocks = 0, status, ready[2][2];
  pipe(ready[0]), pipe(ready[1]);
  for (int own = 0; own < 2; own++) {
    if (fork() > 0) continue;
    lock(file, F_SETLK, F_WRLCK, own, 1);
    write(ready[own][1], "", 1);
    read(ready[1 - own][0], &status, 1);
    _exit(lock(file, F_SETLKW, F_WRLCK, 1 - own, 1) < 0 && errno == EDEADLK);
  }
  while (wait(&status) > 0) deadlocks += WEXITSTATUS(status);
  SHOW(deadlocks);
}

int main(void) {
  setlinebuf(stdout);
  int file = open("file", O_CREAT | O_RDWR, 0600), other = open("file", O_RDONLY);
  SHOW(lock(other, F_SETLK, F_WRLCK, 0, 0));
  SHOW(lock(file, F_SETLK, F_WRLCK, 0, 10));
  SHOW(lock(file, F_SETLK, F_WRLCK, 10, 0));
  list_locks(other);
  SHOW(lock(file, F_SETLK, F_RDLCK, 10, -5));
  SHOW(lock(file, F_SETLK, F_UNLCK, 20, 10));
  list_locks(other);
  SHOW(lock(other, F_OFD_SETLK, F_RDLCK, 4, 2));
  SHOW(lock(other, F_OFD_SETLK, F_RDLCK, 5, 2));
  SHOW(flock(other, LOCK_EX));
  close(dup(other));
  list_locks(file);
  SHOW(flock(file, LOCK_SH | LOCK_NB));
  close(other);
  SHOW(flock(file, LOCK_SH | LOCK_NB));
  deadlock(file);
}
