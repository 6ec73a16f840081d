// Prints what cpuid reports, also as a shared library. With the argument "rdrand", uses that instruction without asking.
#include <cpuid.h>
#include <stdio.h>
#include <string.h>

// The bytes of cpuid as data among the code: outside of functions, and in a function that also has invalid instructions.
extern const unsigned char table[], inner_table[];
asm(".text\n"
    "table: .byte 0x0f, 0xa2\n"
    ".cfi_startproc\n ret\n inner_table: .byte 0x0f, 0xa2, 0x06, 0x06\n .cfi_endproc\n");

void report(void) {
  unsigned a, b, c, d;
  __cpuid(1, a, b, c, d);
  printf("rdrand %d, core %d of %d, ", !!(c & bit_RDRND), b >> 24, b >> 16 & 0xff);
  __cpuid_count(7, 0, a, b, c, d);
  printf("rdseed %d, rdpid %d\n", !!(b & bit_RDSEED), !!(c & bit_RDPID));
}

int main(int count, char **arguments) {
  unsigned a, b, c, d;
  if (count == 1) {
    __cpuid(0, a, b, c, d);
    printf("vendor %.4s%.4s%.4s, %d leaves, AVX2 %d\n", (char *)&b, (char *)&d, (char *)&c, a, !!__builtin_cpu_supports("avx2"));
    asm("mov $0xa20f, %0" : "=r"(a));
    printf("constant %x, tables %x %x\n", a, table[0], inner_table[0]);
  } else if (!strcmp(arguments[1], "rdrand")) {
    asm volatile("rdrand %0" : "=r"(a));
    printf("%x\n", a);
  } else {
    report();
  }
}
