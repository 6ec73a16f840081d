// Does the one thing that its argument names.
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/shm.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include "processor.h"

#define WHEN(name) if (strcmp(args[1], name) == 0)

static void *idle(void *unused) { for (;;) pause(); }
static void *say(void *letter) { for (int i = 0; i < 4; i++) write(1, letter, 1); return NULL; }

int main(int count, char **args) {
  sigset_t all;
  sigfillset(&all);
  sigprocmask(SIG_BLOCK, &all, NULL);
  pthread_t threads[3];
  WHEN("spin") for (volatile long rounds = fork();; rounds++) {}
  WHEN("poll") for (;;) close(-1);
  WHEN("fork") for (;;) fork();
  WHEN("fork-and-wait") while (fork()) wait(NULL);
  WHEN("threads") for (;;) pthread_create(threads, NULL, idle, NULL);
  WHEN("allocate") for (;;) memset(malloc(1 << 20), 1, 1 << 20);
  WHEN("zombies") while (fork()) usleep(1000);
  WHEN("segments") for (int i = 0; i < 40; i++) shmdt(memset(shmat(shmget(IPC_PRIVATE, 1 << 26, 0600), NULL, 0), 1, 1 << 26));
  WHEN("huge") {
    syscall(SYS_read, open("/dev/zero", O_RDONLY), NULL, 1L << 40);
    printf("%m\n");
    write(creat("sparse", 0700), "\177ELF", 4);
    truncate("sparse", 1L << 40);
    execv("sparse", args);
    printf("%m\n");
  }
  WHEN("reopen") for (;;) fclose(fopen(args[0], "r"));
  WHEN("load") for (int file = 2; file < count; file++) {
    fclose(fopen(args[file], "r"));
    for (int i = 0; i < 1000; i++) close(-1);
  }
  WHEN("watch-clock") {
    for (time_t end = time(NULL) + 2; time(NULL) < end;) {}
    close(-1);
    puts("done");
  }
  WHEN("probe") {
    if (syscall(SYS_io_uring_setup, 1, NULL) < 0) printf("%m\n");
    if (syscall(SYS_io_setup, 1, NULL) < 0) printf("%m\n");
  }
  WHEN("crash") return *(volatile int *)NULL;
  WHEN("unsupported") {
    if (syscall(SYS_nfsservctl) < 0) printf("nfsservctl %#m\n");
    if (syscall(9999) < 0) printf("9999 %#m\n");
    // The real kernel would accept these two.
    if (syscall(SYS_unshare, 0) < 0) printf("unshare %#m\n");
    if (syscall(SYS_clone, CLONE_FILES, 0) < 0) printf("clone %#m\n");
    if (syscall(SYS_ptrace, 0) < 0) printf("ptrace %#m\n");
    if (syscall(SYS_futex, NULL, 99) < 0) printf("futex %#m\n");
  }
  WHEN("map") mmap(NULL, 4096, PROT_WRITE, MAP_SHARED, open("log", O_RDWR | O_CREAT, 0600), 0);
  WHEN("map-in-vain") mmap(NULL, 0, PROT_WRITE, MAP_SHARED, open("log", O_RDWR | O_CREAT, 0600), 0);
  WHEN("race") {
    for (int i = 0; i < 3; i++) pthread_create(&threads[i], NULL, say, "abc" + i);
    for (int i = 0; i < 3; i++) pthread_join(threads[i], NULL);
    printf("\n%p %p %lx %llu %ld %d\n", &all, malloc(1), *(long *)getauxval(AT_RANDOM), read_counter(), time(NULL), getpid());
  }
}
