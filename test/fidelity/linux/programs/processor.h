// What the tests need from the processor.
#include <sys/syscall.h>

#ifdef __x86_64__
#define PAUSE "pause"
static inline unsigned long long read_counter(void) { return __builtin_ia32_rdtsc(); }
#else
#define PAUSE "yield"
static inline unsigned long long read_counter(void) {
  unsigned long long ticks;
  __asm__ volatile("mrs %0, cntvct_el0" : "=r"(ticks));
  return ticks;
}
#endif
