// Calls that glibc has replaced with newer ones, or that few programs use. No result depends on the user.
#include "expression.h"
#include <fcntl.h>
#include <sched.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <sys/resource.h>
#include <sys/sem.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/vfs.h>
#include <utime.h>

#define CALL(name, ...) show(#name "(" #__VA_ARGS__ ")", syscall(SYS_##name, ##__VA_ARGS__))

// A call that arm64 lacks. There the function of glibc makes the newer call.
#ifdef SYS_open
#define OLD(name, ...) syscall(SYS_##name, ##__VA_ARGS__)
#else
#define OLD(name, ...) name(__VA_ARGS__)
#define eventfd(count) eventfd(count, 0)
#define signalfd(descriptor, mask, size) signalfd(descriptor, mask, 0)
#endif
#define OLD_CALL(name, ...) show(#name "(" #__VA_ARGS__ ")", OLD(name, __VA_ARGS__))

// Linux has fchmodat2 since 6.6. On an older kernel, the function of glibc is the reference.
static int change_mode(const char *path, mode_t mode, int flags) {
  const long fchmodat2_number = 452;
  int result = syscall(fchmodat2_number, AT_FDCWD, path, mode, flags);
  return result == -1 && errno == ENOSYS ? fchmodat(AT_FDCWD, path, mode, flags) : result;
}

static void files(void) {
  struct stat status;
  struct statfs volume;
  char text[8] = "abcdefg";
  int file = OLD(open, "file", O_RDWR | O_CREAT, 0644);
  struct iovec parts[] = {{text, 2}, {text + 4, 3}};
  CALL(pwritev, file, parts, 2, 1L, 0L);
  CALL(pwritev2, file, parts, 2, 6L, 0L, 0);
  CALL(preadv, file, parts, 2, 8L, 0L);
  CALL(preadv2, file, parts, 1, 2L, 0L, 0);
  dprintf(1, "%s\n", text);
  OLD_CALL(link, "file", "hard");
  CALL(symlinkat, "file", AT_FDCWD, "soft");
  CALL(renameat, AT_FDCWD, "soft", AT_FDCWD, "moved");
  CALL(readlinkat, AT_FDCWD, "moved", text, sizeof text);
  OLD_CALL(mknod, "fifo", S_IFIFO | 0600, 0);
  OLD_CALL(lstat, "moved", &status), SHOW(S_ISLNK(status.st_mode));
  OLD_CALL(utime, "file", &(struct utimbuf){1, 2});
  OLD_CALL(stat, "moved", &status), SHOW(status.st_mtime), SHOW(status.st_nlink), SHOW(status.st_size);
  OLD_CALL(utimes, "file", (struct timeval[]){{3, 0}, {4, 5}});
  CALL(fstat, file, &status), SHOW(status.st_mtim.tv_nsec);
  OLD_CALL(futimesat, AT_FDCWD, "file", (struct timeval[]){{6, 0}, {7, 0}});
  CALL(fstat, file, &status), SHOW(status.st_mtime);
  CALL(fstatfs, file, &volume), SHOW(volume.f_namelen);
  CALL(faccessat, AT_FDCWD, "file", X_OK);
  CALL(faccessat2, AT_FDCWD, "moved", F_OK, AT_SYMLINK_NOFOLLOW);
  SHOW(change_mode("moved", 0600, 0));
  SHOW(change_mode("moved", 0640, AT_SYMLINK_NOFOLLOW));
  CALL(fstat, file, &status), SHOW(status.st_mode);
  OLD_CALL(lchown, "moved", -1, -1);
  CALL(fchown, file, getuid(), getgid());
  CALL(fchownat, AT_FDCWD, "missing", -1, -1, 0);
  CALL(readahead, file, 0L, 4L);
  CALL(sync_file_range, file, 0L, 0L, SYNC_FILE_RANGE_WRITE);
  CALL(syncfs, -1);
  SHOW(OLD(inotify_init) > 0);
}

static void waiting(void) {
  int ends[2], poller = epoll_create1(0), counter = OLD(eventfd, 1);
  struct timespec moment = {0, 1000};
  struct epoll_event event = {.events = EPOLLIN};
  fd_set readable = {0};
  OLD_CALL(pipe, ends);
  FD_SET(ends[0], &readable);
  FD_SET(counter, &readable);
  OLD_CALL(select, FD_SETSIZE, &readable, NULL, NULL, NULL);
  CALL(epoll_pwait2, poller, &event, 1, &moment, NULL, 8L);
  CALL(nanosleep, &moment, NULL);
  int set = semget(IPC_PRIVATE, 1, 0600);
  CALL(semop, set, &(struct sembuf){0, -1, IPC_NOWAIT}, 1);
  semctl(set, 0, IPC_RMID);
}

static void signals(void) {
  struct signalfd_siginfo got;
  siginfo_t sent = {.si_code = SI_QUEUE, .si_int = 7};
  sigprocmask(SIG_BLOCK, only(SIGUSR1), NULL);
  int reader = OLD(signalfd, -1, only(SIGUSR1), 8L);
  CALL(tkill, gettid(), SIGUSR1);
  SHOW(read(reader, &got, sizeof got)), SHOW(got.ssi_signo);
  CALL(rt_tgsigqueueinfo, getpid(), gettid(), SIGUSR1, &sent);
  SHOW(read(reader, &got, sizeof got)), SHOW(got.ssi_int);
  pid_t child = OLD(fork);
  if (child == 0) _exit(3);
  SHOW(status_of(child, 0));
}

static void identity(void) {
  struct rlimit limit;
  void *head;
  size_t size;
  SHOW(getgroups(0, NULL) >= 0);
  CALL(setuid, getuid());
  CALL(setgid, getgid());
  CALL(setreuid, -1, getuid());
  CALL(setregid, -1, getgid());
  CALL(setresgid, -1, getgid(), -1);
  SHOW(syscall(SYS_setfsuid, -1) == getuid());
  SHOW(syscall(SYS_setfsgid, -1) == getgid());
  CALL(setrlimit, RLIMIT_NOFILE, &(struct rlimit){100, 200});
  CALL(getrlimit, RLIMIT_NOFILE, &limit), SHOW(limit.rlim_cur), SHOW(limit.rlim_max);
  CALL(get_robust_list, 0, &head, &size), SHOW(size);
}

static void scheduling(void) {
  cpu_set_t processors;
  struct sched_param parameters = {1};
  sched_getaffinity(0, sizeof processors, &processors);
  CALL(sched_setaffinity, 0, sizeof processors, &processors);
  CALL(sched_yield);
  CALL(sched_getparam, 0, &parameters), SHOW(parameters.sched_priority);
  CALL(sched_setparam, 0, &parameters);
  CALL(sched_setscheduler, 0, SCHED_OTHER, &parameters);
  CALL(sched_getscheduler, 0);
  CALL(sched_getscheduler, -1);
  CALL(sched_getparam, 0x7fffffff, &parameters);
  CALL(sched_rr_get_interval, 0, &(struct timespec){0});
  CALL(setpriority, PRIO_PROCESS, 0, getpriority(PRIO_PROCESS, 0));
  const int of_process = 1;
  SHOW(syscall(SYS_ioprio_get, of_process, 0) >= 0);
  CALL(ioprio_set, of_process, 0, 0);
}

static void memory(void) {
  unsigned char resident = 0;
  char *page = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  CALL(mlock, page, 4096L);
  CALL(mincore, page, 4096L, &resident), SHOW(resident & 1);
  CALL(mlock2, page, 4096L, 0);
  CALL(munlock, page, 4096L);
  CALL(mlockall, MCL_FUTURE);
  CALL(munlockall);
}

int main(void) {
  files();
  waiting();
  signals();
  identity();
  scheduling();
  memory();
}
