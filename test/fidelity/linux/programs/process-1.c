// The ids, signals and orphans of process 1: see pid_namespaces(7).
#include "expression.h"
#include <sys/prctl.h>

static volatile int caught;
static void catch(int signal) { caught = signal; }

static void *signal_main_thread(void *main_thread) {
  SHOW(getpid());
  SHOW(gettid() > 1);
  SHOW(pthread_kill(*(pthread_t *)main_thread, SIGUSR1));
  return NULL;
}

int main(int count, char **arguments) {
  if (count > 1) abort();
  SHOW(getpid());
  SHOW(gettid());
  SHOW(getppid());
  SHOW(getpgid(1));
  SHOW(getsid(0));
  SHOW(setsid());
  SHOW(prctl(PR_SET_NAME, "renamed"));
  SHOW(system("grep -E '^(Name|Pid|PPid):' /proc/1/status; ls /proc | grep -x 1"));

  SHOW(raise(SIGTERM));
  SHOW(status_of(CHILD(kill(1, SIGTERM); kill(1, SIGSTOP); kill(1, SIGKILL); SHOW(getppid())), 0));
  SHOW(status_of(CHILD(raise(SIGTERM)), 0));

  // tini waits for blocked signals, without handlers.
  sigprocmask(SIG_BLOCK, only(SIGTERM), NULL);
  SHOW(kill(1, SIGTERM));
  SHOW(sigwaitinfo(only(SIGTERM), NULL));
  SHOW(kill(1, SIGTERM));
  SHOW(sigprocmask(SIG_UNBLOCK, only(SIGTERM), NULL));

  signal(SIGUSR1, catch);
  status_of(CHILD(SHOW(kill(-1, SIGUSR1))), 0);
  SHOW(caught);
  pthread_t self = pthread_self(), other;
  pthread_create(&other, NULL, signal_main_thread, &self);
  pthread_join(other, NULL);
  SHOW(caught);

  status_of(CHILD(CHILD(while (getppid() != 1) usleep(1000); _exit(7))), 0);
  SHOW(status_of(-1, 0));
  SHOW(status_of(-1, 0));
}
