// Uses the file /shared/NAME in the way that the first argument names, and then waits.
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

int main(int, char **argv) {
  const char *how = argv[1];
  struct sockaddr_un address = {AF_UNIX, "/shared/socket"};
  struct flock whole = {.l_type = F_WRLCK};
  int file = open("/shared/file", O_RDWR | O_CREAT, 0644);
  setbuf(stdout, NULL);
  if (!strcmp(how, "flock") && flock(file, LOCK_EX) == 0) puts("locked");
  if (!strcmp(how, "fcntl") && fcntl(file, F_SETLKW, &whole) == 0) puts("locked");
  if (!strcmp(how, "bind")) bind(socket(AF_UNIX, SOCK_STREAM, 0), (void *)&address, sizeof address);
  if (!strcmp(how, "connect")) connect(socket(AF_UNIX, SOCK_STREAM, 0), (void *)&address, sizeof address);
  if (!strcmp(how, "fifo")) mkfifo("/shared/fifo", 0644), open("/shared/fifo", O_RDWR);
  if (!strcmp(how, "store")) {
    ftruncate(file, 4096);
    strcpy(mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0), "stored");
  }
  if (!strcmp(how, "watch")) {
    char event[256];
    int watch = inotify_init();
    const char *mapped = mmap(NULL, 4096, PROT_READ, MAP_SHARED, open("/shared/file", O_RDONLY), 0);
    inotify_add_watch(watch, "/shared", IN_MODIFY);
    read(watch, event, sizeof event);
    printf("%s has %s", ((struct inotify_event *)event)->name, mapped);
  }
  pause();
}
