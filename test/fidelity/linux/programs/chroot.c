// Runs as root.
#include "expression.h"
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

static long size_of(const char *path) {
  struct stat status;
  return stat(path, &status) ?: status.st_size;
}

static void show_directory(void) {
  char path[4096];
  syscall(SYS_getcwd, path, sizeof path);
  dprintf(1, "in %s\n", *path == '/' ? path : "an unreachable directory");
}

int main(void) {
  int outside = open(".", O_RDONLY);
  mkdir("jail", 0755), mkdir("jail/sub", 0755);
  write(creat("jail/file", 0644), "abc", 3);
  write(creat("file", 0644), "outside", 7);
  symlink("/file", "jail/sub/absolute"), symlink("../../../file", "jail/sub/relative");
  symlink("/sub", "jail/folder"), symlink("/made", "jail/dangling"), symlink("/socket", "jail/to-socket");
  SHOW(chroot("missing"));
  SHOW(chroot("file"));
  status_of(CHILD(setuid(7); SHOW(chroot("/"))), 0);

  SHOW(chroot("jail"));
  show_directory();
  SHOW(size_of("file"));
  SHOW(chdir("/"));
  show_directory();
  const char *paths[] = {"/file", "../file", "/../../file", "/sub/absolute", "sub/relative", "/folder/absolute",
                         "/folder/../file", "/file/", "/usr", "/proc/self", "/dev/null"};
  for (int nth = 0; nth < 11; nth++) show(paths[nth], size_of(paths[nth]));
  SHOW(lseek(open("/sub/absolute", O_RDONLY), 0, SEEK_END));
  SHOW(open("/sub/absolute", O_RDONLY | O_NOFOLLOW));
  SHOW(close(creat("/dangling", 0644)) ?: faccessat(outside, "jail/made", F_OK, 0));
  SHOW(truncate("/sub/absolute", 2) ?: size_of("/file"));
  SHOW(linkat(AT_FDCWD, "/sub/absolute", AT_FDCWD, "/folder/hard", AT_SYMLINK_FOLLOW) ?: size_of("/sub/hard"));
  SHOW(mkdir("/../new/", 0755) ?: rename("/new", "/folder/new") ?: rmdir("/sub/new"));
  SHOW(unlink("/sub/absolute") ?: size_of("/file"));
  SHOW(bind(socket(AF_UNIX, SOCK_DGRAM, 0), (void *)&(struct sockaddr_un){AF_UNIX, "/socket"}, 20));
  SHOW(connect(socket(AF_UNIX, SOCK_DGRAM, 0), (void *)&(struct sockaddr_un){AF_UNIX, "/to-socket"}, 20));
  SHOW(chdir("/.."));
  show_directory();
  SHOW(chdir("/folder/"));
  show_directory();
  status_of(CHILD(SHOW(size_of("/file")); SHOW(chroot(".")); SHOW(size_of("/hard")); show_directory()), 0);
  SHOW(size_of("/hard"));
}
