// Runs as root. Real machines give root different capabilities, so this prints only those that it uses.
#include "expression.h"
#include <fcntl.h>
#include <grp.h>
#include <linux/capability.h>
#include <sys/auxv.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#define IN_CHILD(...) status_of(CHILD(__VA_ARGS__), 0)
#define STEP(expression) (SHOW(expression), ids())

static const unsigned used = 1 << CAP_CHOWN | 1 << CAP_SETGID | 1 << CAP_SETUID | 1 << CAP_SETPCAP;
static struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3};

static void ids(void) {
  unsigned r, e, s;
  struct __user_cap_data_struct sets[2];
  getresuid(&r, &e, &s);
  dprintf(1, "  uid %u %u %u %u (%u %u)", r, e, s, setfsuid(-1), getuid(), geteuid());
  getresgid(&r, &e, &s);
  dprintf(1, ", gid %u %u %u %u (%u %u)", r, e, s, setfsgid(-1), getgid(), getegid());
  syscall(SYS_capget, &header, sets);
  dprintf(1, ", caps %x %x %x\n", sets->effective & used, sets->permitted & used, sets->inheritable & used);
}

static long set_capabilities(unsigned effective, unsigned permitted, unsigned inheritable) {
  return syscall(SYS_capset, &header, (struct __user_cap_data_struct[2]){{effective, permitted, inheritable}});
}

static void again(void) {
  execl("./main", "main", "again", NULL);
}

static void *wait_and_show(void *pipe) {
  read(*(int *)pipe, &(char){0}, 1);
  return ids(), NULL;
}

static void changes(void) {
  gid_t groups[3];
  IN_CHILD(STEP(setgid(5)); STEP(setuid(7)); STEP(setuid(0)); STEP(setgid(0)); STEP(setuid(-1)); again());
  IN_CHILD(STEP(seteuid(7)); STEP(setegid(5)); STEP(setuid(8)); STEP(setuid(0)); STEP(seteuid(7)); again());
  IN_CHILD(STEP(setresuid(1, 2, 3)); STEP(setreuid(3, -1)); STEP(setreuid(-1, 1)); STEP(setresuid(3, -1, 4));
           STEP(setreuid(-1, 3)); STEP(setreuid(3, 1)));
  IN_CHILD(STEP(setregid(1, 2)); STEP(setresgid(-1, -1, 3)); STEP(setfsgid(9)); STEP(setfsuid(9)); STEP(setfsuid(0)));
  IN_CHILD(SHOW(setgroups(2, (gid_t[]){9, 4})); SHOW(getgroups(1, groups)); SHOW(getgroups(3, groups)); SHOW(groups[0]);
           setuid(7); SHOW(setgroups(0, NULL)); STEP(setfsuid(0)); again());
  int ends[2];
  pthread_t thread;
  pipe(ends);
  IN_CHILD(pthread_create(&thread, NULL, wait_and_show, ends); setuid(7); write(ends[1], "", 1); pthread_join(thread, NULL));
  IN_CHILD(pthread_create(&thread, NULL, wait_and_show, ends); syscall(SYS_setuid, 7); write(ends[1], "", 1);
           pthread_join(thread, NULL));
}

static void capabilities(void) {
  IN_CHILD(SHOW(prctl(PR_SET_KEEPCAPS, 1)); STEP(setuid(7)); STEP(set_capabilities(used, used, 0)); STEP(setgid(5));
           SHOW(prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_CHOWN, 0, 0)); STEP(set_capabilities(1, 1, 1));
           STEP(set_capabilities(used, used, 0)); SHOW(prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_CHOWN, 0, 0));
           again());
  IN_CHILD(SHOW(prctl(PR_CAPBSET_DROP, CAP_SETUID)); SHOW(prctl(PR_CAPBSET_READ, CAP_SETUID));
           SHOW(prctl(PR_CAPBSET_READ, 99)); again());
  struct __user_cap_header_struct unknown = {0};
  SHOW(syscall(SYS_capget, &unknown, NULL) ?: unknown.version);
}

static void owner(const char *path) {
  struct stat status;
  lstat(path, &status);
  dprintf(1, "%s: %u:%u %o\n", path, status.st_uid, status.st_gid, status.st_mode);
}

static void owners(void) {
  umask(0);
  mkdir("shared", 0777), chown("shared", 3, 4), chmod("shared", 02777);
  close(creat("setuid", 06755)), SHOW(chown("setuid", 3, -1));
  IN_CHILD(setgroups(1, (gid_t[]){6}); setgid(5); setuid(7); close(creat("file", 0640)); mkdir("folder", 0700);
           symlink("file", "link"); mkfifo("fifo", 0600); mkdir("shared/folder", 0700); close(creat("shared/file", 0600));
           bind(socket(AF_UNIX, SOCK_STREAM, 0), (void *)&(struct sockaddr_un){AF_UNIX, "socket"}, 10);
           SHOW(chown("file", 8, -1)); SHOW(chown("file", -1, 8)); SHOW(chown("file", 7, 6)); SHOW(chown("shared", -1, 5)));
  SHOW(lchown("link", 1, 2));
  const char *paths[] = {"file", "folder", "link", "fifo", "socket", "setuid", "shared/folder", "shared/file", "/usr"};
  for (int nth = 0; nth < 9; nth++) owner(paths[nth]);
}

static void peers(void) {
  int ends[2];
  struct ucred peer;
  siginfo_t info;
  IN_CHILD(setresgid(1, 2, 3); setresuid(4, 5, 6); socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
           getsockopt(ends[0], SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer}); SHOW(peer.uid); SHOW(peer.gid));
  SHOW(waitid(P_PID, CHILD(setuid(7)), &info, WEXITED) ?: info.si_uid);
}

int main(int count, char **arguments) {
  if (count > 1) {
    ids();
    SHOW(getauxval(AT_UID)), SHOW(getauxval(AT_EUID)), SHOW(getauxval(AT_EGID)), SHOW(getauxval(AT_SECURE));
    SHOW(getgroups(0, NULL)), SHOW(prctl(PR_GET_KEEPCAPS));
    return 0;
  }
  chmod(".", 0777);
  setgroups(0, NULL);
  changes();
  capabilities();
  peers();
  owners();
}
