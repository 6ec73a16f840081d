// O_DIRECT. Each size and address is a multiple of 4096 or odd, so the block size of the real disk does not matter.
#include "expression.h"
#include <fcntl.h>
#include <sys/uio.h>

static char block[8192] __attribute__((aligned(4096)));

int main(void) {
  int file = open("direct", O_RDWR | O_CREAT | O_DIRECT, 0600);
  SHOW(write(file, block, 8192));
  SHOW(pwrite(file, block, 3, 0));
  SHOW(pwrite(file, block, 4096, 1));
  SHOW(pwrite(file, block + 1, 4096, 0));
  SHOW(pwrite(file, block, 0, 1));
  SHOW(pwritev(file, (struct iovec[]){{block, 4096}, {block + 4096, 3}}, 2, 0));
  SHOW(pread(file, block, 3, 0));
  SHOW(pread(file, block, 4096, 4096));
  SHOW(lseek(file, 1, SEEK_SET));
  SHOW(read(file, block, 4096));
  SHOW(fcntl(file, F_SETFL, 0));
  SHOW(pwrite(file, block, 3, 8192));
  SHOW(fcntl(file, F_SETFL, O_DIRECT | O_APPEND));
  SHOW(pwrite(file, block, 4096, 0));
  SHOW(pread(file, block, 4096, 8192));
  SHOW(pread(file, block, 4096, 8195));
}
