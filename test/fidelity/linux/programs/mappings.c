// Mappings of files agree with read(2), write(2) and other processes.
#include "expression.h"
#include <fcntl.h>

enum { page = 4096 };

static char *map(int file, int flags, long offset) {
  return mmap(NULL, 2 * page, PROT_READ | PROT_WRITE, flags, file, offset);
}

static void coherence(int file) {
  char text[16] = "";
  write(file, "before", 6);
  char *shared = map(file, MAP_SHARED, 0), *private = map(file, MAP_PRIVATE, 0);
  private[0] = 'P';
  shared[1] = 'S';
  pwrite(file, "W", 1, 2);
  pread(file, text, 6, 0);
  printf("%s %s %s\n", shared, private, text);
  ftruncate(file, 3);
  ftruncate(file, 2 * page);
  if (fork() == 0) _exit(!strcpy(map(file, MAP_SHARED, page), "child"));
  wait(NULL);
  printf("%s %s\n", shared, shared + page);
  SHOW(msync(shared, page, MS_SYNC));
  SHOW(msync(shared + 1, page, MS_SYNC));
  shared[page] = 'C';
  munmap(shared, 2 * page);
  pread(file, text, 6, page);
  puts(text);
}

static void sparse(int file, long size) {
  char text[8] = "";
  ftruncate(file, size);
  strcpy(map(file, MAP_SHARED, size / 2), "far");
  SHOW(fsync(file));
  pread(file, text, 3, size / 2);
  puts(text);
  SHOW(ftruncate(file, 0));
}

int main(void) {
  setlinebuf(stdout);
  coherence(open("file", O_CREAT | O_RDWR, 0600));
  coherence(memfd_create("memory", 0));
  SHOW(memfd_create("", ~0));
  sparse(open("sparse", O_CREAT | O_RDWR, 0600), 1L << 36);
  SHOW((long)map(open("file", O_RDONLY), MAP_SHARED, 0));
  SHOW((long)map(open(".", O_RDONLY), MAP_PRIVATE, 0));
  SHOW(map(open("/dev/zero", O_RDWR), MAP_SHARED, 0)[1]);
  system("cp /bin/echo copy && echo '#!./copy an argument' > script && chmod +x script && ./script more");
}
