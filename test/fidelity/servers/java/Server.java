import java.io.*;
import java.net.*;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;

/** A chat in a file, with a pool of threads. A request is "say TEXT" or "list"; a dot ends the answer. */
public class Server {
  static final boolean SYNCS = Boolean.parseBoolean(System.getenv("SYNC"));
  static final List<String> messages = new ArrayList<>();

  public static void main(String[] args) throws IOException {
    System.out.println(List.of(UUID.randomUUID(), new Object().hashCode(), System.nanoTime()));
    if (Files.exists(Path.of("messages"))) store(load());
    var pool = Executors.newCachedThreadPool();
    var listener = new ServerSocket(3000);
    while (true) {
      var socket = listener.accept();
      pool.submit(() -> serve(socket));
    }
  }

  static Void serve(Socket socket) throws IOException {
    try (socket) {
      var request = new BufferedReader(new InputStreamReader(socket.getInputStream())).readLine().split(" ", 2);
      socket.getOutputStream().write(String.join("\n", answer(request)).getBytes());
      return null;
    }
  }

  static synchronized List<String> answer(String[] request) throws IOException {
    var lines = new ArrayList<String>();
    if (request[0].equals("list")) lines.addAll(messages);
    else if (!messages.contains(request[1])) store(List.of(request[1]));
    lines.add(".");
    return lines;
  }

  /** The first line is a checksum. A torn file counts as empty. */
  static List<String> load() throws IOException {
    var parts = new String(Files.readAllBytes(Path.of("messages"))).split("\n", 2);
    return parts.length == 2 && parts[0].equals("" + parts[1].hashCode()) ? parts[1].lines().toList() : List.of();
  }

  static void store(List<String> added) throws IOException {
    messages.addAll(added);
    var text = String.join("\n", messages);
    sync(Files.writeString(Path.of("next"), text.hashCode() + "\n" + text));
    Files.move(Path.of("next"), Path.of("messages"), StandardCopyOption.ATOMIC_MOVE);
    sync(Path.of("."));
  }

  static void sync(Path path) throws IOException {
    try (var channel = java.nio.channels.FileChannel.open(path)) {
      if (SYNCS) channel.force(true);
    }
  }
}
