// Names, attributes, positions and directories.
#include "expression.h"
#include <fcntl.h>
#include <dirent.h>
#include <sys/stat.h>

static void describe(const char *path) {
  struct stat status;
  struct statx extended;
  if (lstat(path, &status) < 0) {
    printf("%s: %s\n", path, strerror(errno));
    return;
  }
  statx(AT_FDCWD, path, AT_SYMLINK_NOFOLLOW, STATX_BASIC_STATS, &extended);
  printf("%s: mode %o %o, mine %d", path, status.st_mode, extended.stx_mode, status.st_uid == getuid());
  if (!S_ISDIR(status.st_mode)) printf(", size %ld %lld, links %ld", status.st_size, extended.stx_size, status.st_nlink);
  printf(", same inode %d\n", status.st_ino == extended.stx_ino);
}

static void names(void) {
  char text[64] = "";
  umask(027);
  SHOW(mkdir("d", 0777));
  int directory = open("d", O_PATH);
  close(openat(directory, "a", O_CREAT | O_WRONLY, 0666));
  SHOW(openat(directory, "a", O_CREAT | O_EXCL, 0666));
  SHOW(linkat(directory, "a", AT_FDCWD, "b", 0));
  SHOW(symlink("d/a", "link"));
  SHOW(readlink("link", text, 2));
  SHOW(readlink("b", text, sizeof text));
  SHOW(open("link", O_NOFOLLOW));
  SHOW(open("b/c", O_RDONLY));
  SHOW(renameat2(AT_FDCWD, "link", AT_FDCWD, "b", RENAME_NOREPLACE));
  SHOW(rename("b", "/dev/shm/b"));
  SHOW(rmdir("d"));
  describe("d"), describe("b"), describe("link"), describe("");
  SHOW(fchdir(directory));
  SHOW(rename("../d", "../e"));
  puts(basename(get_current_dir_name()));
  SHOW(unlinkat(directory, "a", 0));
  SHOW(chdir(".."));
  SHOW(unlinkat(AT_FDCWD, "e", AT_REMOVEDIR));
  SHOW(mkdir("e", 0700));
  SHOW(mkdirat(directory, "orphan", 0700));
}

static void attributes(void) {
  struct stat status;
  SHOW(access("b", X_OK));
  SHOW(chmod("b", 0750));
  SHOW(access("b", X_OK));
  SHOW(chown("b", getuid(), -1));
  SHOW(utimensat(AT_FDCWD, "b", (struct timespec[]){{5, 0}, {7, 8000}}, 0));
  SHOW(futimens(open("b", O_RDONLY), (struct timespec[]){{6, 0}, {0, UTIME_OMIT}}));
  stat("b", &status);
  printf("times %ld %ld.%09ld\n", status.st_atime, status.st_mtime, status.st_mtim.tv_nsec);
}

static void content(void) {
  char text[64] = "", path[32];
  int file = open("file", O_CREAT | O_RDWR | O_TRUNC, 0600);
  SHOW(fcntl(file, F_GETFL));
  SHOW(write(file, "hello", 5));
  SHOW(lseek(file, -6, SEEK_CUR));
  SHOW(lseek(file, -4, SEEK_END));
  SHOW(lseek(file, 5, SEEK_DATA));
  SHOW(lseek(file, -1, SEEK_DATA));
  SHOW(lseek(file, -1, SEEK_HOLE));
  SHOW(lseek(file, 0, SEEK_CUR));
  fcntl(file, F_SETFL, O_APPEND);
  SHOW(write(file, "!", 1));
  SHOW(fallocate(file, FALLOC_FL_KEEP_SIZE, 0, 9000));
  describe("file");
  SHOW(fallocate(file, 0, 100, 100));
  describe("file");
  SHOW(truncate("file", 6));
  SHOW(fdatasync(file));
  SHOW(unlink("file"));
  sprintf(path, "/dev/fd/%d", file);
  SHOW(read(open(path, O_RDONLY), text, sizeof text));
  puts(text);
  SHOW(read(open("/dev/urandom", O_RDONLY), text, 9));
  SHOW(fsync(open("/dev/null", O_WRONLY)));
}

// More names than one call returns, which disappear while they are read.
static void listing(void) {
  char name[256];
  for (int nth = 0; nth < 150; nth++) sprintf(name, "e/%0240d", nth), close(creat(name, 0600));
  DIR *directory = opendir("e");
  for (int round = 0; round < 2; round++, rewinddir(directory)) {
    int all = 0, removed = 0;
    for (struct dirent *entry; (entry = readdir(directory)); all++) {
      removed += entry->d_type == DT_REG && unlinkat(dirfd(directory), entry->d_name, 0) == 0;
    }
    printf("%d names, %d removed\n", all, removed);
  }
}

static void named_pipe(void) {
  char text[8];
  SHOW(mkfifo("fifo", 0600));
  describe("fifo");
  SHOW(open("fifo", O_WRONLY | O_NONBLOCK));
  if (fork() == 0) _exit(write(open("fifo", O_WRONLY), "abc", 3));
  int reader = open("fifo", O_RDONLY);
  SHOW(read(reader, text, sizeof text));
  SHOW(read(reader, text, sizeof text));
  int both = open("fifo", O_RDWR);
  SHOW(write(both, "ab", 2));
  SHOW(read(both, text, sizeof text));
}

int main(void) {
  setlinebuf(stdout);
  names();
  attributes();
  content();
  listing();
  named_pipe();
}
