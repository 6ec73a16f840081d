// Handlers, masks, queues, interrupted calls and faults.
#include "expression.h"
#include <poll.h>
#include <sys/signalfd.h>

static volatile int count, handler_tid, was_blocked;
static siginfo_t last;
static char *volatile frame;
static int ends[2];

static int is_blocked(int signal) {
  sigset_t mask;
  sigprocmask(SIG_BLOCK, NULL, &mask);
  return sigismember(&mask, signal);
}

static void record(int signal, siginfo_t *info, void *context) {
  count++;
  last = *info;
  handler_tid = gettid();
  was_blocked = is_blocked(signal);
}

static void announce(int signal, siginfo_t *info, void *context) { SHOW(signal * 100 + info->si_int); }

static void write_at_third(int signal, siginfo_t *info, void *context) {
  if (++count == 3) write(ends[1], "x", 1);
}

static void unprotect(int signal, siginfo_t *info, void *context) {
  frame = __builtin_frame_address(0);
  SHOW(info->si_code);
  mprotect(info->si_addr, 1, PROT_WRITE);
}

static int catch(int signal, void (*handler)(int, siginfo_t *, void *), int flags) {
  return sigaction(signal, &(struct sigaction){.sa_sigaction = handler, .sa_flags = flags | SA_SIGINFO}, NULL);
}

static void actions(void) {
  SHOW(catch(SIGKILL, record, 0));
  SHOW(kill(getpid(), 65));
  catch(SIGUSR1, record, 0);
  SHOW(kill(getpid(), SIGUSR1));
  SHOW(count == 1 && last.si_code == SI_USER && last.si_pid == getpid() && last.si_uid == getuid());
  SHOW(was_blocked && !is_blocked(SIGUSR1));
  catch(SIGUSR1, record, SA_NODEFER | SA_RESETHAND);
  raise(SIGUSR1);
  SHOW(last.si_code);
  SHOW(was_blocked);
  raise(SIGWINCH);
  raise(SIGUSR1);
}

static void queues(void) {
  int signals[] = {SIGRTMIN, SIGUSR2, SIGUSR1, SIGRTMIN, SIGUSR1, SIGHUP};
  sigset_t set;
  for (int i = 0; i < 6; i++) {
    catch(signals[i], announce, 0);
    sigprocmask(SIG_BLOCK, only(signals[i]), NULL);
    sigqueue(getpid(), signals[i], (union sigval){i});
  }
  signal(SIGHUP, SIG_IGN);
  sigpending(&set);
  SHOW(*(long *)&set);
  SHOW(sigprocmask(SIG_UNBLOCK, &set, NULL));
}

static void interruptions(void) {
  char byte;
  struct timespec left;
  pipe(ends);
  catch(SIGALRM, write_at_third, SA_RESTART);
  ualarm(2000, 2000);
  SHOW(read(ends[0], &byte, 1));
  SHOW(nanosleep(&(struct timespec){1000}, &left));
  SHOW(left.tv_sec > 900);
  SHOW(poll(NULL, 0, -1));
  SHOW(pause());
  catch(SIGALRM, record, 0);
  SHOW(read(ends[0], &byte, 1));
}

static void waiting(void) {
  struct signalfd_siginfo info;
  catch(SIGUSR1, record, 0);
  sigprocmask(SIG_BLOCK, only(SIGUSR1), NULL);
  raise(SIGUSR1);
  SHOW(sigsuspend(only(SIGUSR2)));
  raise(SIGUSR1);
  SHOW(ppoll(NULL, 0, NULL, only(SIGUSR2)));
  SHOW(is_blocked(SIGUSR1) && !is_blocked(SIGUSR2));
  SHOW(sigtimedwait(only(SIGUSR1), NULL, &(struct timespec){0, 1000}));
  pid_t child = CHILD(kill(getppid(), SIGUSR1));
  SHOW(sigwaitinfo(only(SIGUSR1), &last));
  SHOW(last.si_pid == child);
  int descriptor = signalfd(-1, only(SIGUSR1), SFD_NONBLOCK);
  SHOW(read(descriptor, &info, sizeof info));
  child = CHILD(usleep(1000); sigqueue(getppid(), SIGUSR1, (union sigval){7}));
  SHOW(poll(&(struct pollfd){descriptor, POLLIN}, 1, -1));
  SHOW(read(descriptor, &info, sizeof info));
  SHOW(info.ssi_signo == SIGUSR1 && info.ssi_pid == child && info.ssi_int == 7);
  SHOW(count);
}

static void *suspend(void *unused) {
  SHOW(is_blocked(SIGUSR1));
  sigsuspend(only(SIGUSR2));
  SHOW(handler_tid == gettid());
  return NULL;
}

static void routing(void) {
  pthread_t thread;
  catch(SIGUSR1, record, 0);
  sigprocmask(SIG_BLOCK, only(SIGUSR1), NULL);
  pthread_create(&thread, NULL, suspend, NULL);
  kill(getpid(), SIGUSR1);
  pthread_join(thread, NULL);
  pthread_create(&thread, NULL, (void *)pause, NULL);
  usleep(1000);
  pthread_cancel(thread);
  SHOW(pthread_join(thread, NULL));
}

static void faults(void) {
  static char stack[1 << 16];
  char *pages = mmap(NULL, 8192, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  sigaltstack(&(stack_t){.ss_sp = stack, .ss_size = sizeof stack}, NULL);
  catch(SIGSEGV, unprotect, SA_ONSTACK);
  pages[0] = 1;
  SHOW(frame > stack && frame < stack + sizeof stack);
  sigprocmask(SIG_BLOCK, only(SIGSEGV), NULL);
  pages[4096] = 1;
}

static void across_exec(void) {
  signal(SIGUSR1, SIG_IGN);
  catch(SIGUSR2, record, 0);
  execl("/proc/self/exe", "main", "raise", NULL);
}

int main(int argc, char **argv) {
  if (argc > 1) return raise(SIGUSR1) || raise(SIGUSR2);
  void (*parts[])(void) = {actions, queues, interruptions, waiting, routing, faults, across_exec, abort, NULL};
  for (int i = 0; parts[i]; i++) SHOW(status_of(CHILD(parts[i]()), 0) & ~WCOREFLAG);
}
