// Shared by the tests of descriptors and sockets.
#include "expression.h"
#include <fcntl.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

static char buffer[1 << 23];
static int ends[2];

static int ready(int descriptor) {
  struct pollfd entry = {descriptor, POLLIN | POLLOUT | POLLRDHUP};
  poll(&entry, 1, 0);
  return entry.revents;
}

// Waits for one of the events, an error or a hangup, and gives all events that are ready then.
static int await(int descriptor, int events) {
  poll(&(struct pollfd){descriptor, events}, 1, -1);
  return ready(descriptor);
}

static int watch(int epoll, int operation, int descriptor, unsigned events) {
  return epoll_ctl(epoll, operation, descriptor, &(struct epoll_event){events, {.u64 = -2}});
}

static int next_events(int epoll, int timeout_ms) {
  struct epoll_event event;
  int count = epoll_wait(epoll, &event, 1, timeout_ms);
  return count == 1 && event.data.u64 == -2 ? event.events : count * 1000;
}

static int unread(int descriptor) {
  int count;
  return ioctl(descriptor, FIONREAD, &count) ?: count;
}

static int option(int socket, int level, int name) {
  int value;
  return getsockopt(socket, level, name, &value, &(socklen_t){sizeof value}) ?: value;
}

// A child writes more than any buffer takes, in one call. Gives a hash of the bytes that arrive.
static unsigned bulk_transfer(int from, int to) {
  memset(buffer, 0, sizeof buffer);
  for (int index = 0; index < sizeof buffer; index += 97) buffer[index] = index % 251;
  pid_t child = CHILD(_exit(write(from, buffer, sizeof buffer) != sizeof buffer));
  close(from);
  unsigned hash = 0;
  for (int count; (count = read(to, buffer, 50001)) > 0;)
    for (int index = 0; index < count; index++) hash = hash * 31 + buffer[index];
  memset(buffer, 0, sizeof buffer);
  return status_of(child, 0) ?: hash;
}
