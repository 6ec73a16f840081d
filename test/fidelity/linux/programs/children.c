// Zombies, job control, groups, sessions and orphans.
#include "expression.h"
#include <sys/prctl.h>

static void zombies(void) {
  siginfo_t info;
  SHOW(wait(NULL));
  sigprocmask(SIG_BLOCK, only(SIGCHLD), NULL);
  pid_t child = CHILD(_exit(259));
  SHOW(sigwaitinfo(only(SIGCHLD), &info));
  SHOW(info.si_pid == child && info.si_code == CLD_EXITED);
  SHOW(waitid(P_PID, child, &info, WEXITED | WNOWAIT));
  SHOW(info.si_status);
  SHOW(kill(child, 0));
  SHOW(status_of(-1, 0));
  SHOW(kill(child, 0));
  signal(SIGCHLD, SIG_IGN);
  SHOW(status_of(CHILD(usleep(1000)), 0));
  signal(SIGCHLD, SIG_DFL);
}

static void job_control(void) {
  pid_t child = CHILD(pause());
  SHOW(waitpid(child, NULL, WNOHANG));
  kill(child, SIGSTOP);
  SHOW(status_of(child, WUNTRACED));
  kill(child, SIGCONT);
  SHOW(status_of(child, WCONTINUED));
  kill(child, SIGSTOP);
  SHOW(status_of(child, WUNTRACED));
  kill(child, SIGTERM);
  SHOW(waitpid(child, NULL, WNOHANG | WUNTRACED));
  kill(child, SIGCONT);
  SHOW(status_of(child, 0));
}

static void groups(void) {
  SHOW(setsid() == getpid());
  SHOW(setsid());
  SHOW(setpgid(0, 0));
  pid_t first = CHILD(pause()), second = CHILD(pause());
  SHOW(getpgid(first) == getpgrp() && getsid(first) == getpid());
  siginfo_t info;
  for (int id = -1; id <= 1; id++) {
    SHOW(waitid(P_PID, id, &info, WEXITED | WNOHANG));
    SHOW(waitid(P_PGID, id, &info, WEXITED | WNOHANG));
  }
  SHOW(setpgid(second, first));
  SHOW(setpgid(first, 0));
  SHOW(setpgid(second, first));
  SHOW(kill(-first, SIGKILL));
  for (int i = 0; i < 3; i++) SHOW(status_of(-first, 0));
}

static void orphans(void) {
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  SHOW(status_of(CHILD(CHILD(prctl(PR_SET_PDEATHSIG, SIGUSR1); kill(getppid(), SIGKILL); pause()); pause()), 0));
  SHOW(status_of(-1, 0));
}

int main(void) {
  zombies();
  job_control();
  SHOW(status_of(CHILD(groups()), 0));
  orphans();
}
