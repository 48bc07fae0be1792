package io.mangonel.objectstore;

import com.google.common.io.ByteStreams;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Passes HTTP between clients and a server on loopback, counts it, and disturbs it on request. */
public final class Relay implements AutoCloseable {
  private final int serverPort;
  private final ServerSocket listener = new ServerSocket(0, 256, InetAddress.getLoopbackAddress());
  private final Set<Link> links = ConcurrentHashMap.newKeySet();
  private final List<Rule> rules = new CopyOnWriteArrayList<>();
  private final Collection<Request> requests = new ConcurrentLinkedQueue<>();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicInteger connections = new AtomicInteger();
  private volatile long delayMs;
  private volatile boolean away;

  /** The head of a request. Its target is the encoded path with the query. */
  public record Request(String method, String target, String head) {
    /** The value of a header, or an empty text. */
    public String header(String name) {
      Matcher line = Pattern.compile("(?im)^" + name + ": *(.*)$").matcher(head);
      return line.find() ? line.group(1) : "";
    }

    public boolean readsRange() {
      return method.equals("GET") && !header("Range").isEmpty();
    }

    public boolean beginsUpload() {
      return method.equals("POST") && target.endsWith("?uploads");
    }

    public boolean sendsPart() {
      return method.equals("PUT") && target.contains("partNumber=");
    }

    public boolean completesUpload() {
      return method.equals("POST") && target.contains("uploadId=");
    }
  }

  /** What happens to a request. */
  public sealed interface Trouble {}

  /** The relay itself answers with an error of S3, such as 503 SlowDown. */
  public record Refuse(int status, String code) implements Trouble {}

  /**
   * The connection is reset after so many bytes of the response. With 0, the server has acted and
   * the client does not learn it.
   */
  public record Cut(long afterBytes) implements Trouble {}

  /** The connection falls silent after so many bytes of the response. */
  public record Stall(long afterBytes) implements Trouble {}

  /** The connection is reset so long after the request, while the server may still work on it. */
  public record Leave(long afterMicros) implements Trouble {}

  /** The request waits in the relay until the latch opens. */
  public record Hold(CountDownLatch until) implements Trouble {}

  private record Rule(Predicate<Request> which, int times, Trouble trouble, AtomicInteger hits) {}

  public Relay(int serverPort) throws IOException {
    this.serverPort = serverPort;
    Thread.ofPlatform().daemon().name("relay").start(this::accept);
  }

  public String endpoint() {
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  /** Disturbs the next requests that match, and returns the running count of those that it hit. */
  public AtomicInteger disturb(int times, Predicate<Request> which, Trouble trouble) {
    var hits = new AtomicInteger();
    rules.add(new Rule(which, times, trouble, hits));
    return hits;
  }

  /** Delays every request. */
  public void delay(long ms) {
    delayMs = ms;
  }

  /** Resets all connections, also new ones, until {@link #heal}. */
  public void goAway() {
    away = true;
    links.forEach(Link::reset);
  }

  /** Ends all disturbances. */
  public void heal() {
    rules.clear();
    delayMs = 0;
    away = false;
  }

  public List<Request> requests() {
    return List.copyOf(requests);
  }

  /** The bytes that the server has sent to clients, with headers. */
  public long responseBytes() {
    return bytes.get();
  }

  /** The connections that clients have made, also while the relay was away. */
  public int connections() {
    return connections.get();
  }

  private void accept() {
    try {
      while (true) {
        var link = new Link(listener.accept());
        connections.incrementAndGet();
        links.add(link);
        Thread.ofPlatform().daemon().name("relay-requests").start(link::passRequests);
      }
    } catch (IOException closed) {
      goAway();
    }
  }

  private synchronized @Nullable Trouble troubleOf(Request request) {
    requests.add(request);
    for (Rule rule : rules) {
      if (rule.hits.get() < rule.times && rule.which.test(request)) {
        rule.hits.incrementAndGet();
        return rule.trouble;
      }
    }
    return null;
  }

  /** A client's connection and its counterpart to the server. */
  private final class Link {
    private final Socket client;
    private final Socket server = new Socket();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final AtomicLong bytesLeft = new AtomicLong(Long.MAX_VALUE);
    private volatile boolean stalls;

    Link(Socket client) {
      this.client = client;
    }

    void passRequests() {
      try {
        server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), serverPort));
        server.setTcpNoDelay(true);
        client.setTcpNoDelay(true);
        Thread.ofPlatform().daemon().name("relay-responses").start(this::passResponses);
        InputStream in = new BufferedInputStream(client.getInputStream());
        while (!away) {
          Request request = readHead(in);
          boolean _ = ended.await(delayMs, TimeUnit.MILLISECONDS);
          pass(
              request,
              ByteStreams.limit(in, Long.parseLong("0" + request.header("Content-Length"))));
        }
      } catch (IOException | InterruptedException closed) {
        // One side has ended the connection.
      } finally {
        reset();
      }
    }

    private void pass(Request request, InputStream body) throws IOException, InterruptedException {
      Trouble trouble = troubleOf(request);
      stalls = trouble instanceof Stall;
      bytesLeft.set(Long.MAX_VALUE);
      switch (trouble) {
        case null -> {}
        case Cut cut -> bytesLeft.set(cut.afterBytes);
        case Stall stall -> bytesLeft.set(stall.afterBytes);
        case Leave _ -> bytesLeft.set(0);
        case Hold hold -> {
          boolean _ = hold.until.await(5, TimeUnit.MINUTES);
        }
        case Refuse refusal -> {
          refuse(request, body, refusal);
          return;
        }
      }
      server.getOutputStream().write(request.head.getBytes(StandardCharsets.ISO_8859_1));
      body.transferTo(server.getOutputStream());
      if (trouble instanceof Leave leave) {
        boolean _ = ended.await(leave.afterMicros, TimeUnit.MICROSECONDS);
        reset();
      }
    }

    private void refuse(Request request, InputStream body, Refuse refusal) throws IOException {
      OutputStream out = client.getOutputStream();
      if (!request.header("Expect").isEmpty()) {
        out.write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      }
      ByteStreams.exhaust(body);
      String error =
          request.method.equals("HEAD") ? "" : "<Error><Code>" + refusal.code + "</Code></Error>";
      out.write(
          "HTTP/1.1 %d Error\r\nContent-Length: %d\r\n\r\n%s"
              .formatted(refusal.status, error.length(), error)
              .getBytes(StandardCharsets.UTF_8));
    }

    private void passResponses() {
      byte[] buffer = new byte[128 << 10];
      try {
        InputStream in = server.getInputStream();
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
          int passed = (int) Math.min(count, bytesLeft.getAndAdd(-count));
          bytes.addAndGet(passed);
          client.getOutputStream().write(buffer, 0, passed);
          if (passed < count) {
            if (!stalls) {
              reset();
            }
            return;
          }
        }
        client.shutdownOutput();
      } catch (IOException closed) {
        reset();
      }
    }

    void reset() {
      ended.countDown();
      links.remove(this);
      try (client;
          server) {
        client.setSoLinger(true, 0);
      } catch (IOException closed) {
        // The other thread came first.
      }
    }
  }

  private static Request readHead(InputStream in) throws IOException {
    var head = new StringBuilder();
    while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      head.append((char) next);
    }
    String[] words = head.toString().split(" ", 3);
    return new Request(words[0], words[1], head.toString());
  }

  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
