// Threads, child processes and execve(2).
#include <errno.h>
#include <pthread.h>
#include <sched.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>
#include "processor.h"

static __thread long local = 1;
static volatile int shared;
static pthread_t leader;

static void report(const char *name, pid_t child) {
  int status;
  waitpid(child, &status, 0);
  printf("%s: code %d, signal %d\n", name, WEXITSTATUS(status), WTERMSIG(status));
}

static void *add(void *amount) { return (void *)(local += (long)amount); }
static void *idle(void *unused) { for (;;) pause(); }
static void *exit_all(void *unused) { exit(4); }
static void *outlive(void *unused) { exit(5 + pthread_join(leader, NULL)); }
static void *replace(void *unused) { exit(execl("./main", "renamed", "\xff", NULL)); }
static void *fault(void *null) { return *(void **)null; }
static void *jump(void *null) { return ((void *(*)(void))null)(); }
static void *set_later(void *unused) { usleep(2000); shared = 2; return NULL; }

static void in_child_thread(const char *name, void *(*body)(void *)) {
  pid_t child = fork();
  if (child != 0) return report(name, child);
  pthread_t thread;
  leader = pthread_self();
  pthread_create(&thread, NULL, idle, NULL);
  pthread_create(&thread, NULL, body, NULL);
  if (body == outlive) pthread_exit(NULL);
  idle(NULL);
}

static void spawn(char *path) {
  pid_t child;
  int error = posix_spawn(&child, path, NULL, NULL, (char *[]){path, "a", NULL}, (char *[]){"KEY=value", NULL});
  if (error == 0) report(path, child);
  else printf("%s: %s\n", path, strerrorname_np(error));
}

int main(int count, char **args) {
  setvbuf(stdout, NULL, _IOLBF, 0);
  if (count > 1) return printf("%s %d, leader %d\n", args[0], args[1][0], getpid() == gettid()), 6;

  pthread_t thread;
  void *sum;
  pthread_create(&thread, NULL, add, (void *)2);
  pthread_join(thread, &sum);
  printf("thread-local: %ld and %ld\n", (long)sum, local);

  pid_t child = vfork();
  if (child == 0) usleep(1000), shared = 1, _exit(259);
  printf("after vfork: %d\n", shared);
  report("vfork", child);

  pthread_create(&thread, NULL, set_later, NULL);
  while (shared != 2) close(-1);
  for (unsigned long long start = read_counter(); read_counter() < start + 1000;) {}
#ifdef __x86_64__
  __builtin_ia32_rdtscp(&(unsigned){0});
#endif

  in_child_thread("exit", exit_all);
  in_child_thread("the leader ends first", outlive);
  in_child_thread("exec", replace);
  in_child_thread("bad read", fault);
  in_child_thread("bad jump", jump);

  spawn("./missing");
  spawn("./script");
  chmod("script", 0755);
  spawn("./script");
  spawn("./copy");
}
