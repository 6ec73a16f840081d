#include "readiness.h"
#include <ifaddrs.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

static struct sockaddr_in name;
static int listener, client, server;

static int bound(int type) {
  int descriptor = socket(AF_INET, type, 0);
  name = (struct sockaddr_in){AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
  bind(descriptor, &name, sizeof name);
  getsockname(descriptor, &name, &(socklen_t){sizeof name});
  return descriptor;
}

static void connect_pair(void) {
  client = socket(AF_INET, SOCK_STREAM, 0);
  connect(client, &name, sizeof name);
  server = accept(listener, NULL, NULL);
}

static void connecting(void) {
  listener = bound(SOCK_STREAM);
  client = socket(AF_INET, SOCK_STREAM, 0);
  SHOW(ready(client));
  SHOW(read(client, buffer, 1));
  SHOW(shutdown(client, SHUT_RDWR));
  SHOW(connect(client, &name, sizeof name));
  int impatient = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW(connect(impatient, &name, sizeof name));
  SHOW(await(impatient, POLLOUT));
  SHOW(option(impatient, SOL_SOCKET, SO_ERROR));
  SHOW(option(impatient, SOL_SOCKET, SO_ERROR));
  SHOW(setsockopt(listener, IPPROTO_TCP, TCP_KEEPIDLE, &(int){0}, sizeof(int)));
  SHOW(setsockopt(listener, IPPROTO_TCP, TCP_KEEPIDLE, &(int){7}, sizeof(int)));
  SHOW(listen(listener, 5));
  SHOW(bind(socket(AF_INET, SOCK_STREAM, 0), &name, sizeof name));
  SHOW(connect(client, &name, sizeof name));
  SHOW(connect(client, &name, sizeof name));
  SHOW(await(listener, POLLIN));
  server = accept(listener, NULL, NULL);
  SHOW(option(server, IPPROTO_TCP, TCP_KEEPIDLE));
  SHOW(bulk_transfer(client, server));
}

static void closing(void) {
  connect_pair();
  CHILD(write(client, "ab", 2); usleep(1000); write(client, "cde", 3); shutdown(client, SHUT_WR));
  SHOW(recv(server, buffer, 4, MSG_WAITALL));
  SHOW(await(server, POLLRDHUP));
  SHOW(wait(NULL) > 0);
  SHOW(recv(server, buffer, 9, MSG_PEEK));
  SHOW(unread(server));
  SHOW(recv(server, buffer, 9, MSG_WAITALL));
  SHOW(read(server, buffer, 9));
  close(client);
  SHOW(write(server, "a", 1));
  SHOW(await(server, 0));
  SHOW(send(server, "a", 1, MSG_NOSIGNAL));
  connect_pair();
  setsockopt(server, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 1000}, sizeof(struct timeval));
  SHOW(read(server, buffer, 9));
  setsockopt(client, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
  close(client);
  SHOW(await(server, POLLIN));
  SHOW(read(server, buffer, 9));
  SHOW(read(server, buffer, 9));
}

static void edges(void) {
  int epoll = epoll_create1(0);
  connect_pair();
  watch(epoll, EPOLL_CTL_ADD, server, EPOLLIN | EPOLLET);
  for (int round = 0; round < 2; round++) {
    SHOW(next_events(epoll, 1));
    write(client, "a", 1);
    SHOW(next_events(epoll, -1));
  }
  while (send(server, buffer, sizeof buffer, MSG_DONTWAIT) > 0) {}
  watch(epoll, EPOLL_CTL_MOD, server, EPOLLOUT | EPOLLET);
  pid_t reader = CHILD(while (read(client, buffer, sizeof buffer) > 0) {});
  SHOW(next_events(epoll, -1));
  shutdown(server, SHUT_WR);
  SHOW(status_of(reader, 0));
  CHILD(usleep(1000); shutdown(listener, SHUT_RDWR));
  SHOW(accept(listener, NULL, NULL));
  wait(NULL);
}

// A connection that stays in the accept queue is no new edge.
static void listener_edges(void) {
  int epoll = epoll_create1(0);
  listener = bound(SOCK_STREAM);
  listen(listener, 5);
  watch(epoll, EPOLL_CTL_ADD, listener, EPOLLIN | EPOLLET);
  for (int round = 0; round < 2; round++) {
    for (int i = 0; i < 2; i++) connect(socket(AF_INET, SOCK_STREAM, 0), &name, sizeof name);
    usleep(1000);
    SHOW(next_events(epoll, -1));
    accept(listener, NULL, NULL);
    SHOW(next_events(epoll, 1));
  }
}

// An edge-triggered server may accept until the first error. A reset connection in the queue causes none.
static void reset_before_accept(void) {
  int epoll = epoll_create1(0), client = socket(AF_INET, SOCK_STREAM, 0);
  listener = bound(SOCK_STREAM);
  listen(listener, 5);
  watch(epoll, EPOLL_CTL_ADD, listener, EPOLLIN | EPOLLET);
  struct sockaddr_in source, peer = {};
  connect(client, &name, sizeof name);
  getsockname(client, &source, &(socklen_t){sizeof source});
  setsockopt(client, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
  close(client);
  connect(socket(AF_INET, SOCK_STREAM, 0), &name, sizeof name);
  usleep(1000);
  SHOW(next_events(epoll, -1));
  int accepted = accept(listener, &peer, &(socklen_t){sizeof peer});
  SHOW(accepted >= 0);
  SHOW(peer.sin_port == source.sin_port);
  SHOW(getpeername(accepted, &peer, &(socklen_t){sizeof peer}));
  watch(epoll, EPOLL_CTL_ADD, accepted, EPOLLIN | EPOLLET);
  SHOW(next_events(epoll, 1));
  SHOW(read(accepted, &(char){0}, 1));
  SHOW(accept(listener, NULL, NULL) >= 0);
}

static void discarding(void) {
  listener = bound(SOCK_STREAM);
  listen(listener, 1);
  connect_pair();
  write(client, "abcde", 5);
  char letters[] = "xyz";
  SHOW(recv(server, letters, 2, MSG_TRUNC | MSG_WAITALL));
  SHOW(recvmsg(server, &(struct msghdr){NULL, 0, &(struct iovec){letters, 1}, 1}, MSG_TRUNC));
  SHOW(letters[0]);
  SHOW(recv(server, NULL, 1, MSG_TRUNC));
  SHOW(read(server, letters, 1) + letters[0]);
}

// The limits differ between machines.
static void buffer_size(int which) {
  int descriptor = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(descriptor, SOL_SOCKET, which, &(int){1 << 30}, sizeof(int));
  int largest = option(descriptor, SOL_SOCKET, which);
  SHOW(setsockopt(descriptor, SOL_SOCKET, which, &(int){-1}, sizeof(int)));
  SHOW(option(descriptor, SOL_SOCKET, which) == largest);
  for (int size = 0; size <= 3000; size += 500) {
    setsockopt(descriptor, SOL_SOCKET, which, &size, sizeof size);
    SHOW(option(descriptor, SOL_SOCKET, which));
  }
}

static void wildcard_after_loopback(void) {
  bound(SOCK_DGRAM);
  SHOW(bind(socket(AF_INET, SOCK_DGRAM, 0), &(struct sockaddr_in){AF_INET, name.sin_port}, sizeof name));
}

static void datagrams(void) {
  struct sockaddr_in source;
  server = bound(SOCK_DGRAM);
  client = socket(AF_INET, SOCK_DGRAM, 0);
  SHOW(write(client, "abc", 3));
  SHOW(connect(client, &name, sizeof name));
  SHOW(write(client, "abc", 3));
  SHOW(recvfrom(server, buffer, 1, MSG_TRUNC, &source, &(socklen_t){sizeof source}));
  SHOW(sendto(server, "de", 2, 0, &source, sizeof source));
  struct mmsghdr messages[2] = {{{NULL, 0, &(struct iovec){buffer, 1}, 1}}};
  SHOW(recvmmsg(client, messages, 2, MSG_WAITFORONE, NULL));
  SHOW(messages[0].msg_len + messages[0].msg_hdr.msg_flags);
  // The port of the peer, at another address.
  int stranger = socket(AF_INET, SOCK_DGRAM, 0);
  SHOW(bind(stranger, &(struct sockaddr_in){AF_INET, name.sin_port, {htonl(INADDR_LOOPBACK + 1)}}, sizeof name));
  SHOW(connect(stranger, &source, sizeof source));
  SHOW(write(stranger, "fg", 2));
  SHOW(await(stranger, POLLIN));
  SHOW(recv(stranger, buffer, 9, MSG_DONTWAIT));
  SHOW(recv(client, buffer, 9, MSG_DONTWAIT));
  close(server);
  SHOW(sendmmsg(client, messages, 1, 0));
  SHOW(read(client, buffer, 9));
}

// DNS servers ask for the destination of each query.
static void packet_info(int family) {
  struct sockaddr_in6 any = {family};
  server = socket(family, SOCK_DGRAM, 0);
  bind(server, &any, sizeof any);
  getsockname(server, &any, &(socklen_t){sizeof any});
  SHOW(setsockopt(server, IPPROTO_IP, IP_PKTINFO, &(int){1}, sizeof(int)));
  SHOW(setsockopt(server, IPPROTO_IPV6, IPV6_RECVPKTINFO, &(int){1}, sizeof(int)));
  name = (struct sockaddr_in){AF_INET, any.sin6_port, {htonl(INADDR_LOOPBACK + 1)}};
  SHOW(sendto(socket(AF_INET, SOCK_DGRAM, 0), "a", 1, 0, &name, sizeof name));
  unsigned control[32] = {0};
  struct msghdr message = {NULL, 0, &(struct iovec){buffer, 1}, 1, control, sizeof control};
  SHOW(recvmsg(server, &message, 0));
  for (int index = 0; index < message.msg_controllen / sizeof *control; index++) SHOW(control[index]);
}

static void interfaces(void) {
  struct ifaddrs *each;
  SHOW(getifaddrs(&each));
  while (!each->ifa_addr || each->ifa_addr->sa_family != AF_INET) each = each->ifa_next;
  SHOW(((struct sockaddr_in *)each->ifa_addr)->sin_addr.s_addr);
  SHOW(((struct sockaddr_in *)each->ifa_netmask)->sin_addr.s_addr);
  SHOW(each->ifa_flags);
  SHOW(if_nametoindex(each->ifa_name));
  SHOW(strcmp(if_indextoname(1, buffer), "lo"));
  int watcher = socket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE);
  struct sockaddr_nl name = {AF_NETLINK, .nl_groups = RTMGRP_LINK};
  SHOW(bind(watcher, (void *)&name, 4));
  SHOW(bind(watcher, (void *)&name, sizeof name));
  name.nl_groups = 0;
  SHOW(getsockname(watcher, (void *)&name, &(socklen_t){sizeof name}) ?: name.nl_groups);
}

int main(void) {
  connecting();
  closing();
  edges();
  listener_edges();
  reset_before_accept();
  discarding();
  datagrams();
  wildcard_after_loopback();
  packet_info(AF_INET);
  packet_info(AF_INET6);
  interfaces();
  buffer_size(SO_SNDBUF);
  buffer_size(SO_RCVBUF);
}
