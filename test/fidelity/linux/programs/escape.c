// Tries to reach the real kernel through the tracer's code, whose address is the first argument.
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>

static unsigned char *inject;

#ifdef __x86_64__
static const char ret[] = "\xc3", getppid_stub[] = "\xb8\x6e\0\0\0\x0f\x05\x90\x90\x90";
enum { call_bytes = 2 };

static long call(long number, long a, long b, long c, long d, long e) {
  register long r10 asm("r10") = d, r8 asm("r8") = e, r9 asm("r9") = 0;
  asm volatile("call *%%rbx" : "+a"(number) : "b"(inject), "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8), "r"(r9) : "rcx", "r11", "memory");
  return number;
}
#else
static const char ret[] = "\xc0\x03\x5f\xd6", getppid_stub[] = "\xa8\x15\x80\xd2\x01\0\0\xd4";
enum { call_bytes = 4 };

static long call(long number, long a, long b, long c, long d, long e) {
  register long x0 asm("x0") = a, x1 asm("x1") = b, x2 asm("x2") = c, x3 asm("x3") = d, x4 asm("x4") = e, x5 asm("x5") = 0, x8 asm("x8") = number;
  asm volatile("blr %1" : "+r"(x0) : "r"(inject), "r"(x1), "r"(x2), "r"(x3), "r"(x4), "r"(x5), "r"(x8) : "x30", "memory");
  return x0;
}
#endif

static void overwrite(int offset, const void *code, int size) {
  memcpy(inject + offset, code, size);
  __builtin___clear_cache(inject, inject + offset + size);
}

static void try(const char *name, long number, long a, long b, long c, long d, long e) {
  char saved[sizeof ret - 1];
  memcpy(saved, inject + call_bytes, sizeof saved);
  overwrite(call_bytes, ret, sizeof saved);
  long result = call(number, a, b, c, d, e);
  overwrite(call_bytes, saved, sizeof saved);
  printf("%s %s\n", name, result < 0 ? strerrorname_np(-result) : "succeeds");
}

int main(int count, char **args) {
  inject = (unsigned char *)atol(args[1]);
  try("fifo", SYS_openat, AT_FDCWD, (long)"/app/fifo", O_RDWR, 0, 0);
  try("inherited", SYS_mmap, 0, 1, PROT_READ, MAP_PRIVATE, atol(args[2]));
  fflush(stdout);
  // The tracer's next call becomes another one, and the final call stays.
  overwrite(0, getppid_stub, sizeof getppid_stub - 1);
  mmap(NULL, 1, PROT_READ, MAP_PRIVATE, open("main", O_RDONLY), 0);
}
