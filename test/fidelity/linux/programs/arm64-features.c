// Prints what could differ between two runs on arm64.
#include <stdio.h>
#include <sys/auxv.h>
#include <unistd.h>
#include "processor.h"

int main(void) {
  unsigned long long frequency, start = read_counter();
  __asm__ volatile("mrs %0, cntfrq_el0" : "=r"(frequency));
  sleep(5);
  register void *address __asm__("x17") = main;
  __asm__ volatile("hint 8" : "+r"(address)); // pacia1716
  int is_signed = address != main;
  printf("rndr %d, id registers %d, signed %d, slept %llu s, counter %llu\n", !!(getauxval(AT_HWCAP2) & HWCAP2_RNG),
         !!(getauxval(AT_HWCAP) & HWCAP_CPUID), is_signed, (read_counter() - start) / frequency, start);
}
