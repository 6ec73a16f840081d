// The contents of /proc differ between real machines, so this prints whether they agree with the system calls.
#include "expression.h"
#include <arpa/inet.h>
#include <fcntl.h>
#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

static char *text_of(const char *path) {
  static char text[1 << 20];
  FILE *file = fopen(path, "r");
  text[fread(text, 1, sizeof text - 1, file)] = 0;
  fclose(file);
  return text;
}

static long number_after(const char *path, const char *label) {
  return atol(strstr(text_of(path), label) + strlen(label));
}

static void show_socket(int socket, int port, int peer_port) {
  struct stat status;
  char pattern[64], path[32], link[32] = "";
  unsigned state, unread, uid;
  unsigned long inode;
  fstat(socket, &status);
  sprintf(pattern, "0100007F:%04X %s:%04X", port, peer_port ? "0100007F" : "00000000", peer_port);
  sscanf(strstr(text_of("/proc/net/tcp"), pattern), "%*s %*s %x %*x:%x %*s %*s %u %*d %lu", &state, &unread, &uid, &inode);
  SHOW(state), SHOW(unread), SHOW(uid == getuid()), SHOW(inode == status.st_ino);
  sprintf(path, "/proc/self/fd/%d", socket), readlink(path, link, sizeof link - 1);
  SHOW(atol(link + strlen("socket:[")) == inode);
}

static void network(void) {
  struct sockaddr_in server = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}}, peer;
  socklen_t length = sizeof server;
  int listener = socket(AF_INET, SOCK_STREAM, 0), client = socket(AF_INET, SOCK_STREAM, 0);
  long before = number_after("/proc/net/dev", " lo:");
  bind(listener, (void *)&server, length), listen(listener, 1), getsockname(listener, (void *)&server, &length);
  connect(client, (void *)&server, length);
  int accepted = accept(listener, (void *)&peer, &length);
  write(client, (char[1000]){0}, 1000), recv(accepted, &(char){0}, 1, 0);
  show_socket(listener, ntohs(server.sin_port), 0);
  show_socket(accepted, ntohs(server.sin_port), ntohs(peer.sin_port));
  SHOW(number_after("/proc/net/dev", " lo:") > before + 1000);
  struct ifreq request = {"lo"};
  SHOW(ioctl(client, SIOCGIFMTU, &request) ?: request.ifr_mtu == number_after("/sys/class/net/lo/mtu", ""));
}

static long links_of(const char *path) {
  struct stat status;
  return stat(path, &status) ?: status.st_nlink;
}

int main(int count, char **arguments) {
  if (count == 1) execle("./main", "main", "again", NULL, (char *[]){"NAME=value", NULL});
  dprintf(1, "%s\n", text_of("/proc/self/environ"));
  long before = number_after("/proc/self/io", "wchar: ");
  write(creat("file", 0644), "abc", 3);
  SHOW(number_after("/proc/self/io", "wchar: ") - before);
  SHOW(number_after("/proc/1/status", "PPid:"));
  SHOW(kill(1, 0) == 0 || errno == EPERM);
  network();
  SHOW(links_of("/proc/self/task"));
  pthread_create(&(pthread_t){0}, NULL, (void *)pause, NULL);
  SHOW(links_of("/proc/self/task"));
}
