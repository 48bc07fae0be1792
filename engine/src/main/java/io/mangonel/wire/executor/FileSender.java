package io.mangonel.wire.executor;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.mangonel.files.Shortage;
import io.mangonel.wire.WireLimits;
import io.mangonel.wire.proto.FetchPartitionResponse;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends one file as fast as the reader takes it. All methods run on the call's own executor. */
final class FileSender {
  private static final Logger LOG = LoggerFactory.getLogger(FileSender.class);
  private static final long SLOW_CHECK_BYTES_MIN = 32 << 20;

  private final FileChannel file;
  private final ServerCallStreamObserver<FetchPartitionResponse> call;
  private final long totalBytes;
  private long sentBytes;
  private boolean started;
  private boolean ended;

  private FileSender(
      FileChannel file, long offset, ServerCallStreamObserver<FetchPartitionResponse> call)
      throws IOException {
    this.file = file;
    this.totalBytes = file.size();
    this.sentBytes = Math.clamp(offset, 0, totalBytes);
    this.call = call;
  }

  /**
   * @param offset the position of the first byte to send
   */
  static void send(Path path, long offset, ServerCallStreamObserver<FetchPartitionResponse> call) {
    try {
      FileChannel file = FileChannel.open(path, StandardOpenOption.READ);
      FileSender sender = new FileSender(file, offset, call);
      call.setOnReadyHandler(sender::sendWhileReady);
      call.setOnCancelHandler(sender::end);
      call.setOnCloseHandler(sender::end);
    } catch (NoSuchFileException missing) {
      call.onError(
          Status.NOT_FOUND
              .withDescription("no shuffle file " + path.getFileName())
              .asRuntimeException());
    } catch (IOException unreadable) {
      call.onError(failure(unreadable));
    }
  }

  /** A check that reads all of a file. */
  interface Check {
    boolean passes() throws IOException;
  }

  /** Runs a check, and sends empty chunks meanwhile, so that the reader takes it for no stall. */
  static boolean meanwhile(
      Path path, ServerCallStreamObserver<FetchPartitionResponse> call, Check check)
      throws IOException {
    long bytes = path.toFile().length();
    if (bytes < SLOW_CHECK_BYTES_MIN) {
      return check.passes();
    }
    var passed = new FutureTask<>(check::passes);
    Thread.ofVirtual().name("file-check").start(passed);
    while (true) {
      try {
        return passed.get(WireLimits.FETCH_STALL_MS / 3, TimeUnit.MILLISECONDS);
      } catch (TimeoutException notYet) {
        call.onNext(FetchPartitionResponse.newBuilder().setTotalBytes(bytes).build());
      } catch (ExecutionException failed) {
        throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed);
      } catch (InterruptedException stopped) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("the executor stops");
      }
    }
  }

  private void sendWhileReady() {
    try {
      while (!ended && call.isReady()) {
        sendChunk();
      }
    } catch (IOException unreadable) {
      end();
      call.onError(failure(unreadable));
    }
  }

  private void sendChunk() throws IOException {
    ByteBuffer chunk =
        ByteBuffer.allocate((int) Math.min(WireLimits.CHUNK_BYTES, totalBytes - sentBytes));
    while (chunk.hasRemaining()) {
      if (file.read(chunk, sentBytes + chunk.position()) < 0) {
        throw new IOException("file became shorter while it was sent");
      }
    }
    sentBytes += chunk.position();
    FetchPartitionResponse.Builder message =
        FetchPartitionResponse.newBuilder().setChunk(ByteString.copyFrom(chunk.flip()));
    if (!started) {
      started = true;
      message.setTotalBytes(totalBytes);
    }
    call.onNext(message.build());
    if (sentBytes == totalBytes) {
      end();
      call.onCompleted();
    }
  }

  private void end() {
    ended = true;
    try {
      file.close();
    } catch (IOException closing) {
      LOG.warn("cannot close a file that was read: {}", closing.getMessage());
    }
  }

  /** A reader tries again while this process lacks descriptors or memory: the file is not lost. */
  static RuntimeException failure(IOException unreadable) {
    boolean passing = Shortage.isCauseIn(String.valueOf(unreadable.getMessage()));
    return (passing ? Status.UNAVAILABLE : Status.DATA_LOSS)
        .withDescription("cannot read the shuffle file: " + unreadable.getMessage())
        .asRuntimeException();
  }
}
