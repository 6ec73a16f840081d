// One epoll instance watches 300 connections, of which few are active.
#include "readiness.h"
#include <netinet/in.h>

#define COUNT 300
static int epoll, clients[COUNT], servers[COUNT];

// The index of the next connection with a byte, which is then read. -1 if there is none.
static int next_reader(int timeout_ms) {
  struct epoll_event event;
  if (epoll_wait(epoll, &event, 1, timeout_ms) != 1) return -1;
  read(servers[event.data.u32], buffer, 1);
  return event.data.u32;
}

int main(void) {
  struct sockaddr_in name = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
  int listener = socket(AF_INET, SOCK_STREAM, 0), outer = epoll_create1(0), found = 0;
  bind(listener, &name, sizeof name);
  getsockname(listener, &name, &(socklen_t){sizeof name});
  listen(listener, 1);
  epoll = epoll_create1(0);
  watch(outer, EPOLL_CTL_ADD, epoll, EPOLLIN);
  for (int index = 0; index < COUNT; index++) {
    connect(clients[index] = socket(AF_INET, SOCK_STREAM, 0), &name, sizeof name);
    servers[index] = accept(listener, NULL, NULL);
    epoll_ctl(epoll, EPOLL_CTL_ADD, servers[index], &(struct epoll_event){EPOLLIN, {.u32 = index}});
  }
  SHOW(next_events(outer, 0));

  // Bytes on loopback are visible at once, and are reported in the order of their arrival.
  write(clients[200], "a", 1);
  write(clients[7], "a", 1);
  SHOW(next_events(outer, 0));
  for (int round = 0; round < 3; round++) SHOW(next_reader(0));
  for (int index = 0; index < COUNT; index++) {
    write(clients[index], "a", 1);
    found += next_reader(-1) == index;
  }
  SHOW(found);

  // The lowest free descriptors lie in and after full blocks.
  close(clients[200]);
  close(clients[3]);
  SHOW(dup(listener) == clients[3]);
  SHOW(dup(listener) == clients[200]);
  SHOW(dup(listener) == servers[COUNT - 1] + 1);
}
