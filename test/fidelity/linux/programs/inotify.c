// The events for a watched directory and a watched file.
#include "expression.h"
#include <fcntl.h>
#include <sys/inotify.h>
#include <sys/stat.h>

static void print_events(int instance) {
  _Alignas(struct inotify_event) char bytes[1024];
  long length = read(instance, bytes, sizeof bytes);
  for (long at = 0; at < length;) {
    struct inotify_event *event = (void *)(bytes + at);
    printf("%d %x %d %s\n", event->wd, event->mask, event->cookie != 0, event->len ? event->name : "");
    at += sizeof *event + event->len;
  }
  SHOW(read(instance, bytes, sizeof bytes));
}

int main(void) {
  setlinebuf(stdout);
  int of_directory = inotify_init1(IN_NONBLOCK), of_file = inotify_init1(IN_NONBLOCK);
  mkdir("d", 0700);
  SHOW(inotify_add_watch(of_directory, "d", IN_CREATE | IN_MODIFY));
  SHOW(inotify_add_watch(of_directory, "d", IN_MASK_ADD | IN_MOVE | IN_DELETE));
  int file = creat("d/a", 0600);
  SHOW(inotify_add_watch(of_file, "d/a", IN_ATTRIB | IN_MOVE_SELF | IN_DELETE_SELF));
  write(file, "a", 1);
  write(file, "b", 1);
  fchmod(file, 0400);
  close(file);
  mkdir("d/e", 0700);
  rename("d/a", "d/b");
  unlink("d/b");
  SHOW(inotify_rm_watch(of_directory, 1));
  SHOW(inotify_rm_watch(of_directory, 1));
  print_events(of_directory);
  print_events(of_file);
}
