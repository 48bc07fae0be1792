package io.mangonel.objectstore;

import io.mangonel.objectstore.ObjectStoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes objects below the allowed prefixes. It is thread-safe, and loads the SDK with
 * the first request.
 *
 * <p>Every call is repeated while the store has passing trouble, and fails with an {@link
 * ObjectStoreException}. When its thread is interrupted, it throws an {@link
 * InterruptedIOException} and leaves the thread interrupted.
 */
public final class ObjectStores implements AutoCloseable {
  /** S3 takes up to 10,000 parts, of which all but the last must have 5 MiB. */
  private static final int PARTS_MAX = 10_000;

  private static final long PART_BYTES = 8 << 20;

  private final StoreSettings settings;
  private final List<ObjectUrl> prefixes;
  private final @Nullable ObjectUrl exchange;
  private final Retries retries;
  private final KeyRing ring = new KeyRing();
  private @Nullable HttpTransport transport;
  private @Nullable S3Requests s3;
  private boolean closed;

  public ObjectStores(StoreSettings settings) {
    this.settings = settings;
    this.prefixes = settings.prefixes().stream().map(ObjectUrl::parse).toList();
    this.exchange = settings.exchange() == null ? null : ObjectUrl.parse(settings.exchange());
    this.retries = new Retries(settings.patience().retryMs());
  }

  /** Returns stores that allow no URL, and so need not be closed. */
  public static ObjectStores none() {
    return new ObjectStores(StoreSettings.NONE);
  }

  public StoreSettings settings() {
    return settings;
  }

  /**
   * Signs the requests of this thread, and of those that it starts, with these credentials where
   * their scopes fit.
   */
  public KeyRing.Use using(List<ScopedKeys> keys) {
    return ring.use(keys);
  }

  /** Works like {@link #using}, but asks for the credentials of each URL when they are needed. */
  public KeyRing.Use finding(Function<String, List<ScopedKeys>> source) {
    return ring.use(source);
  }

  /** Adds credentials until the end of the enclosing {@link #using}. */
  public void add(List<ScopedKeys> keys) {
    ring.add(keys);
  }

  /** Returns whether this thread signs the requests for two URLs with the same credentials. */
  public boolean signsAlike(String url, String other) {
    return ring.find(ObjectUrl.parse(url)).equals(ring.find(ObjectUrl.parse(other)));
  }

  /**
   * Keeps this thread's credentials for a URL in memory, because uploads are aborted after their
   * task has ended.
   */
  public void keepForCleanup(String url) {
    ring.keep(ObjectUrl.parse(url));
  }

  /** Works like {@link #using}, with the credentials that were kept. */
  public KeyRing.Use cleaning() {
    return ring.useKept();
  }

  /** Whether a URL, or a glob of URLs, lies below an allowed prefix. */
  public boolean allows(String url) {
    return refusal(url).isEmpty();
  }

  /** Returns how many calls have ended because their server was unavailable. */
  public long outages() {
    return retries.outages();
  }

  /** Says why a URL is not allowed and what to do, or is empty if it is allowed. */
  public Optional<String> refusal(String url) {
    if (!ObjectUrl.isUrl(url)) {
      return Optional.of(
          "'" + url + "': a URL must begin with s3://, s3a://, gs://, http:// or https://");
    }
    ObjectUrl parsed = ObjectUrl.parse(url);
    if (isInExchange(parsed)) {
      return Optional.of(
          "'" + parsed + "' is in the cluster's --exchange, which statements cannot use");
    }
    Optional<String> defect = parsed.defect().map(why -> "'" + parsed + "': " + why);
    return defect.isPresent() || isWithinPrefix(parsed)
        ? defect
        : Optional.of(
            "'%s' is outside the data directories: add %s to --data-dirs to allow it"
                .formatted(parsed, parsed.withKey("")));
  }

  private boolean isWithinPrefix(ObjectUrl url) {
    return !isInExchange(url) && prefixes.stream().anyMatch(url::isWithin);
  }

  private boolean isInExchange(ObjectUrl url) {
    // One endpoint serves all schemes of buckets.
    return exchange != null
        && !url.isWeb()
        && new ObjectUrl(exchange.scheme(), url.bucket(), url.key()).isWithin(exchange);
  }

  /** Returns the current version of an object, or is empty if it or its bucket does not exist. */
  public Optional<StoredObject> head(String url) throws IOException {
    ObjectUrl parsed = allowed(url);
    return parsed.isWeb() ? retries.call(parsed, () -> web().head(parsed)) : s3().head(parsed);
  }

  /** Returns the user-defined metadata of an object, or is empty if it does not exist. */
  public Optional<Map<String, String>> metadata(String url) throws IOException {
    ObjectUrl parsed = inBucket(url);
    return s3().metadata(parsed);
  }

  /**
   * Passes on the objects whose URLs begin with a text, in the order of their keys, until {@code
   * goOn} returns false. Markers of folders are left out, and so are {@link ObjectUrl#HIDDEN}
   * objects unless the prefix names them.
   *
   * @param recursive whether to include keys that have a slash behind the prefix
   */
  public void list(String urlPrefix, boolean recursive, Predicate<StoredObject> goOn)
      throws IOException {
    list(urlPrefix, recursive, "", goOn);
  }

  /**
   * As above, but the store may leave out the objects whose names behind the prefix are not greater
   * than {@code after}.
   */
  public void list(String urlPrefix, boolean recursive, String after, Predicate<StoredObject> goOn)
      throws IOException {
    ObjectUrl parsed = inBucket(urlPrefix);
    // The allowed prefix "sales" is also the beginning of "sales-private".
    boolean allAllowed = exchange == null && isWithinPrefix(parsed.withKey(parsed.key() + "*"));
    s3().list(
            parsed,
            recursive,
            after.isEmpty() ? "" : parsed.key() + after,
            object ->
                !(allAllowed || isWithinPrefix(ObjectUrl.parse(object.url())))
                    || goOn.test(object));
  }

  /**
   * Returns the directories whose URLs begin with a text, each with its final slash, and without
   * those that {@link #list} hides. It is empty if they take more than one request.
   */
  public Optional<List<String>> directories(String urlPrefix) throws IOException {
    ObjectUrl parsed = inBucket(urlPrefix);
    boolean showsHidden = ObjectUrl.isHidden(parsed.text());
    return s3().directories(parsed)
        .map(keys ->
            keys.stream()
                .filter(key -> showsHidden || !ObjectUrl.isHidden("/" + key))
                .map(key -> parsed.withKey(key).text())
                .toList());
  }

  /**
   * Opens a range of this version of an object. The stream yields exactly {@code length} bytes or
   * throws, and makes its request with the first read. Reads of 64 KiB or more cost the least CPU.
   */
  public InputStream open(StoredObject object, long offset, long length) throws IOException {
    Objects.checkFromIndexSize(offset, length, object.bytes());
    ObjectUrl url = allowed(object.url());
    return new RangeStream(
        object,
        offset,
        length,
        range -> url.isWeb() ? web().get(url, object, range) : s3().get(url, object, range),
        retries,
        settings.patience().stallMs());
  }

  /** Writes an object, which appears whole or not at all. */
  public StoredObject put(String url, byte[] content) throws IOException {
    ObjectUrl parsed = object(url);
    return s3().put(parsed, Payload.of(content));
  }

  /** Writes a file as an object, which appears whole or not at all. A large one goes in parts. */
  public StoredObject put(String url, Path file) throws IOException {
    ObjectUrl parsed = object(url);
    long bytes = Files.size(file);
    if (bytes <= 8 * PART_BYTES) {
      return s3().put(parsed, Payload.of(file, 0, bytes));
    }
    String writer = UUID.randomUUID().toString();
    Upload upload = beginUpload(url, Map.of("mangonel-put", writer), () -> {});
    try {
      if (!completeUpload(upload, uploadParts(upload, file))
          && !metadata(url).orElse(Map.of()).containsValue(writer)) {
        throw ObjectStoreException.changed(parsed);
      }
    } catch (IOException failed) {
      Thread.startVirtualThread(
          new FutureTask<>(() -> {
            abortUpload(upload);
            return true;
          }));
      throw failed;
    }
    return head(url).orElseThrow(() -> ObjectStoreException.changed(parsed));
  }

  /** Deletes an object if it exists. */
  public void delete(String url) throws IOException {
    ObjectUrl parsed = object(url);
    s3().delete(parsed);
  }

  /**
   * Deletes an object if it is still this version. It looks first, because some stores ignore
   * If-Match on a DELETE.
   */
  public void delete(StoredObject version) throws IOException {
    ObjectUrl parsed = object(version.url());
    // An equal etag may be a later write of the same content. Stores round times in different ways.
    if (s3().head(parsed)
        .filter(now ->
            now.etag().equals(version.etag()) && now.modifiedMs() <= version.modifiedMs() + 1_000)
        .isPresent()) {
      s3().delete(parsed, version.etag());
    }
  }

  /**
   * Begins an upload whose object will have this metadata.
   *
   * @param eachTry runs before each request. One whose answer is lost leaves an empty upload
   *     behind.
   */
  public Upload beginUpload(String url, Map<String, String> metadata, Runnable eachTry)
      throws IOException {
    ObjectUrl parsed = object(url);
    return s3().begin(parsed, metadata, eachTry);
  }

  /** Sends a file as the parts of an upload, several at once. */
  public List<Upload.Part> uploadParts(Upload upload, Path file) throws IOException {
    ObjectUrl url = object(upload.url());
    long bytes = Files.size(file);
    long partBytes = Math.max(PART_BYTES, Math.ceilDiv(bytes, PARTS_MAX));
    int count = (int) Math.max(1, Math.ceilDiv(bytes, partBytes));
    return ParallelCalls.map(
        IntStream.range(0, count).boxed().toList(),
        index -> {
          long offset = index * partBytes;
          return s3().uploadPart(
                  url,
                  upload.id(),
                  index + 1,
                  Payload.of(file, offset, Math.min(partBytes, bytes - offset)));
        });
  }

  /** Sends a file as one part of an upload. The numbers count from 1. */
  public void uploadPart(Upload upload, int number, Path file) throws IOException {
    var _ =
        s3().uploadPart(
                object(upload.url()), upload.id(), number, Payload.of(file, 0, Files.size(file)));
  }

  /** Returns the parts of an upload, or is empty if it was completed or aborted. */
  public Optional<List<Upload.Part>> parts(Upload upload) throws IOException {
    ObjectUrl url = object(upload.url());
    return s3().parts(url, upload.id());
  }

  /**
   * Makes the object visible. Returns false if the store does not know the upload or its parts: it
   * was aborted, or an earlier request completes or has completed it.
   */
  public boolean completeUpload(Upload upload, List<Upload.Part> parts) throws IOException {
    ObjectUrl url = object(upload.url());
    return s3().complete(url, upload.id(), parts);
  }

  /** Discards an upload if it is still open. */
  public void abortUpload(Upload upload) throws IOException {
    ObjectUrl url = object(upload.url());
    s3().abort(url, upload.id());
  }

  /** Returns the open uploads of one object. MinIO cannot list those below a prefix. */
  public List<Upload.Open> uploads(String url) throws IOException {
    ObjectUrl parsed = object(url);
    return s3().uploads(parsed);
  }

  private ObjectUrl allowed(String url) throws ObjectStoreException {
    Optional<String> refusal = refusal(url);
    if (refusal.isPresent()) {
      throw new ObjectStoreException(Kind.DENIED, refusal.get());
    }
    return ObjectUrl.parse(url);
  }

  private ObjectUrl inBucket(String url) throws ObjectStoreException {
    ObjectUrl parsed = allowed(url);
    if (parsed.isWeb()) {
      throw ObjectStoreException.denied(
          parsed,
          "a web server can be neither listed nor written to: name each file that is to be read");
    }
    return parsed;
  }

  private ObjectUrl object(String url) throws ObjectStoreException {
    ObjectUrl parsed = inBucket(url);
    if (parsed.key().isEmpty()) {
      throw ObjectStoreException.denied(parsed, "this is a bucket: name an object in it");
    }
    return parsed;
  }

  private synchronized HttpTransport transport() throws IOException {
    if (closed) {
      throw new InterruptedIOException("the connections to the stores are closed");
    }
    if (transport == null) {
      transport = new HttpTransport(settings);
    }
    return transport;
  }

  private synchronized S3Requests s3() throws IOException {
    if (s3 == null) {
      try {
        s3 = new S3Requests(settings, transport(), retries, ring);
      } catch (IllegalArgumentException | IllegalStateException | UncheckedIOException malformed) {
        // The SDK's text is left out, because it may quote a line with a key.
        throw new ObjectStoreException(
            Kind.DENIED,
            "the AWS configuration is not valid: check AWS_ENDPOINT_URL and the files in ~/.aws");
      }
    }
    return s3;
  }

  private WebFiles web() throws IOException {
    return new WebFiles(transport(), this::refusal);
  }

  /** Ends the calls that are under way, and closes the connections. */
  @Override
  public synchronized void close() {
    closed = true;
    retries.close();
    if (s3 != null) {
      s3.close();
    }
    if (transport != null) {
      transport.close();
    }
  }
}
