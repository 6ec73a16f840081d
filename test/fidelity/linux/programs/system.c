// These facts differ between real machines, so this prints whether their sources agree.
#include "expression.h"
#include <glob.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

static long scan(const char *path, const char *format) {
  long value;
  FILE *file = fopen(path, "r");
  return file && fscanf(file, format, &value) == 1 ? value : -1;
}

static void machine(void) {
  struct utsname names;
  struct sysinfo info;
  cpu_set_t processors;
  long random[2];
  SHOW(uname(&names) ?: strcmp(names.sysname, "Linux"));
  SHOW(atoi(names.release) == scan("/proc/sys/kernel/osrelease", "%ld"));
  SHOW(sysinfo(&info) ?: info.totalram * info.mem_unit / 1024 >= scan("/proc/meminfo", "MemTotal: %ld"));
  SHOW(sched_getaffinity(0, sizeof processors, &processors));
  SHOW(CPU_ISSET(sched_getcpu(), &processors) && CPU_COUNT(&processors) <= get_nprocs());
  SHOW(getrandom(&random[0], 8, 0) + getrandom(&random[1], 8, GRND_NONBLOCK));
  SHOW(random[0] != random[1]);
  SHOW(getrandom(random, 8, 0x100));
}

static void process(void) {
  char name[16], *stack;
  size_t size;
  pthread_attr_t attributes;
  glob_t tasks;
  SHOW(scan("/proc/self/stat", "%ld") == getpid());
  SHOW(scan("/proc/self/stat", "%*d (main) R %ld") == getppid());
  SHOW(scan("/proc/self/missing", "%ld"));
  SHOW(glob("/proc/self/task/*/stat", 0, NULL, &tasks) ?: tasks.gl_pathc);
  SHOW(glob("/proc/self/st[a]t", 0, NULL, &tasks) ?: tasks.gl_pathc);
  SHOW(pthread_getattr_np(pthread_self(), &attributes));
  pthread_attr_getstack(&attributes, (void **)&stack, &size);
  SHOW(stack < name && name < stack + size);
  prctl(PR_SET_NAME, "renamed");
  SHOW(prctl(PR_GET_NAME, name) ?: strcmp(name, "renamed"));
  SHOW(setresuid(-1, getuid(), -1));
}

static void limits(void) {
  struct rlimit limit;
  SHOW(setrlimit(RLIMIT_NOFILE, &(struct rlimit){60, 50}));
  SHOW(setrlimit(RLIMIT_NOFILE, &(struct rlimit){40, 50}));
  SHOW(dup2(1, 39));
  SHOW(dup2(1, 40));
  status_of(CHILD(SHOW(getrlimit(RLIMIT_NOFILE, &limit) ?: limit.rlim_max)), 0);
  SHOW(getrlimit(99, &limit));
}

int main(void) {
  machine();
  process();
  limits();
}
