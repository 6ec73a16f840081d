// Pseudoterminals: both ends, the line discipline, and the controlling terminal.
#include <fcntl.h>
#include <poll.h>
#include <pty.h>
#include <sys/stat.h>
#include <utmp.h>
#include "expression.h"

static int master, slave;
static char text[100];

static void type(int end, const char *bytes) { write(end, bytes, strlen(bytes)); }

// The real kernel moves bytes in the background. A poll that finds none waits for that work.
static int events(int end) {
  struct pollfd entry = {end, POLLIN | POLLOUT};
  poll(&entry, 1, 0);
  return entry.revents;
}

// Marks the end of each read of the slave. The master gets a stream.
static void drain(int end) {
  dprintf(1, end == slave ? "slave:" : "master:");
  while (events(end) & POLLIN) {
    for (int i = 0, count = read(end, text, sizeof text); i < count; i++) dprintf(1, " %02x", text[i]);
    if (end == slave) dprintf(1, " |");
  }
  dprintf(1, "\n");
}

static void exchange(const char *typed) {
  type(master, typed);
  drain(slave);
  drain(master);
}

// Starts a session on the terminal, and waits until its leader is ready.
static pid_t start_session(void) {
  openpty(&master, &slave, NULL, NULL, NULL);
  pid_t leader = CHILD(close(master); login_tty(slave); write(open("/dev/tty", O_RDWR), "+", 1); pause());
  read(master, text, 1);
  return leader;
}

int main(void) {
  struct termios settings;
  struct stat status;
  master = posix_openpt(O_RDWR | O_NOCTTY);
  SHOW(open(ptsname(master), O_RDWR | O_NOCTTY));
  SHOW(grantpt(master) | unlockpt(master));
  SHOW(events(master));
  slave = open(ptsname(master), O_RDWR | O_NOCTTY);
  SHOW(isatty(master) && isatty(slave));
  SHOW(strcmp(ttyname(slave), ptsname(master)));
  SHOW(stat(ptsname(master), &status) == 0 && S_ISCHR(status.st_mode));
  SHOW(tcgetpgrp(slave));
  SHOW(ioctl(slave, TIOCSCTTY, 0));
  SHOW(tcgetattr(slave, &settings));
  dprintf(1, "%o %o %o %o\n", settings.c_iflag, settings.c_oflag, settings.c_cflag, settings.c_lflag);
  for (int i = 0; i < 17; i++) SHOW(settings.c_cc[i]);

  type(slave, "out\n");
  const char *inputs[] = {"one\ntwo\r", "half", " line\n", "ab\177\001\177c\n", "gone\025x\004", "\004", "lost", "\003", "rest"};
  for (int i = 0; i < 9; i++) exchange(inputs[i]);
  settings.c_lflag &= ~ICANON;
  tcsetattr(slave, TCSANOW, &settings);
  drain(slave);
  exchange("a\177\r\n");
  cfmakeraw(&settings);
  type(master, "flushed");
  SHOW(events(slave));
  tcsetattr(slave, TCSAFLUSH, &settings);
  type(slave, "raw\n");
  exchange("\003\r");

  struct winsize size = {24, 80}, seen;
  SHOW(ioctl(master, TIOCSWINSZ, &size) | ioctl(slave, TIOCGWINSZ, &seen));
  SHOW(seen.ws_col);
  type(slave, "last");
  close(slave);
  SHOW(events(master));
  SHOW(read(master, text, sizeof text));
  SHOW(read(master, text, sizeof text));

  pid_t leader = start_session();
  SHOW(tcgetpgrp(master) == leader);
  type(master, "\003");
  SHOW(status_of(leader, 0));
  leader = start_session();
  close(master);
  SHOW(status_of(leader, 0));
  SHOW(events(slave));
  SHOW(read(slave, text, 1));
  SHOW(write(slave, text, 1));
  status_of(CHILD(setsid(); SHOW(open("/dev/tty", O_RDWR))), 0);
}
