#include "readiness.h"
#include <sys/un.h>

static void pairs(int type) {
  SHOW(socketpair(AF_UNIX, type | SOCK_NONBLOCK, 0, ends));
  SHOW(option(ends[0], SOL_SOCKET, SO_TYPE));
  write(ends[0], "abc", 3);
  write(ends[0], "defg", 4);
  SHOW(unread(ends[1]));
  SHOW(recv(ends[1], buffer, 9, MSG_PEEK));
  SHOW(read(ends[1], buffer, 2));
  SHOW(read(ends[1], buffer, 9));
  SHOW(buffer[0]);
  SHOW(read(ends[1], buffer, 9));
  SHOW(shutdown(ends[0], SHUT_WR));
  SHOW(ready(ends[1]));
  SHOW(read(ends[1], buffer, 9));
  SHOW(write(ends[1], "a", 1));
  close(ends[0]);
  SHOW(ready(ends[1]));
  SHOW(read(ends[1], buffer, 9));
  SHOW(send(ends[1], "a", 1, MSG_NOSIGNAL));
}

static void names(struct sockaddr_un name) {
  int listener = socket(AF_UNIX, SOCK_STREAM, 0), client = socket(AF_UNIX, SOCK_STREAM, 0);
  socklen_t length = sizeof name;
  SHOW(connect(client, &name, sizeof name));
  SHOW(bind(listener, &name, sizeof name));
  SHOW(bind(client, &name, sizeof name));
  SHOW(connect(client, &name, sizeof name));
  SHOW(listen(listener, 1));
  SHOW(connect(client, &name, sizeof name));
  SHOW(ready(listener));
  SHOW(getpeername(client, (void *)buffer, &length) ?: length);
  int server = accept(listener, (void *)buffer, &length);
  SHOW(length);
  SHOW(option(server, SOL_SOCKET, SO_PEERCRED) == getpid());
  SHOW(bulk_transfer(client, server));
  close(listener);
  SHOW(bind(socket(AF_UNIX, SOCK_STREAM, 0), &name, sizeof name));
}

// The message holds the only reference to the writing end of a pipe.
static void rights(int room) {
  int channel[2];
  socketpair(AF_UNIX, SOCK_STREAM, 0, channel);
  pipe(ends);
  struct { struct cmsghdr header; int descriptor; } control = {{CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS}, ends[1]};
  struct iovec vector = {buffer, 2};
  struct msghdr message = {NULL, 0, &vector, 1, &control, sizeof control};
  write(channel[0], "a", 1);
  SHOW(sendmsg(channel[0], &message, 0));
  write(channel[0], "later", 5);
  close(ends[1]);
  SHOW(ready(ends[0]));
  vector.iov_len = 100;
  message.msg_controllen = room;
  SHOW(recvmsg(channel[1], &message, MSG_CMSG_CLOEXEC));
  SHOW(message.msg_flags & MSG_CTRUNC);
  SHOW(message.msg_controllen);
  SHOW(fcntl(control.descriptor, F_GETFD));
  SHOW(write(control.descriptor, "a", 1));
  SHOW(ready(ends[0]));
}

static void credentials(int room) {
  socketpair(AF_UNIX, SOCK_DGRAM, 0, ends);
  setsockopt(ends[1], SOL_SOCKET, SO_PASSCRED, &(int){1}, sizeof(int));
  write(ends[0], "a", 1);
  struct { struct cmsghdr header; struct ucred sender; } control = {};
  struct msghdr message = {NULL, 0, &(struct iovec){buffer, 1}, 1, &control, room};
  SHOW(recvmsg(ends[1], &message, 0));
  SHOW(message.msg_flags & MSG_CTRUNC);
  SHOW(message.msg_controllen);
  SHOW(control.header.cmsg_len);
  SHOW(control.sender.pid == getpid());
}

static void negative_timeout(void) {
  struct timeval timeout = {-1};
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
  SHOW(setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout));
  SHOW(getsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &timeout, &(socklen_t){sizeof timeout}) ?: timeout.tv_sec);
  SHOW(read(ends[0], buffer, 1));
  setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  pid_t writer = CHILD(usleep(2000); write(ends[1], "a", 1));
  SHOW(read(ends[0], buffer, 1));
  status_of(writer, 0);
}

int main(void) {
  negative_timeout();
  pairs(SOCK_STREAM);
  pairs(SOCK_DGRAM);
  pairs(SOCK_SEQPACKET);
  names((struct sockaddr_un){AF_UNIX, "socket"});
  struct sockaddr_un abstract = {AF_UNIX};
  sprintf(abstract.sun_path + 1, "tutti-%d", getpid());
  names(abstract);
  rights(CMSG_SPACE(sizeof(int)));
  rights(0);
  for (int room = 12; room <= 32; room += 4) credentials(room);
}
