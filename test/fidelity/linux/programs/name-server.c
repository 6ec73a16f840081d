// A program with its own socket on the port of DNS.
#include "readiness.h"
#include <netdb.h>
#include <netinet/in.h>

int main(void) {
  int server = socket(AF_INET, SOCK_DGRAM, 0), client = socket(AF_INET, SOCK_DGRAM, 0);
  struct sockaddr_in name = {AF_INET, htons(53)};
  bind(server, &name, sizeof name);
  name.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  sendto(client, "abc", 3, 0, &name, sizeof name);
  SHOW(recv(server, buffer, 9, MSG_DONTWAIT));
  SHOW(gethostbyname("peer") != NULL);
}
