// Prints an expression with its value, or with its error if the value is -1.
#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define SHOW(expression) show(#expression, (long)(expression))

static void show(const char *text, long value) {
  if (value == -1) dprintf(1, "%s: %s\n", text, strerrorname_np(errno));
  else dprintf(1, "%s: %ld\n", text, value);
}

// Runs the statements in a child process, and gives its id.
#define CHILD(...) ({ pid_t forked = fork(); if (forked == 0) { __VA_ARGS__; _exit(0); } forked; })

static int status_of(pid_t child, int options) {
  int status;
  return waitpid(child, &status, options) < 0 ? -1 : status;
}

static sigset_t *only(int signal) {
  static __thread sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, signal);
  return &set;
}
