package io.mangonel.objectstore;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * A new bucket on a real server. The product reaches it through a {@link Relay}, while the test's
 * own calls go there directly.
 */
public final class TestBucket implements AutoCloseable {
  public static final StoreSettings.AccessKeys KEYS =
      new StoreSettings.AccessKeys("test-access-key", "test-secret-key");

  /**
   * The environment of processes. Its endpoint keeps one that lacks {@link #flags} away from AWS.
   */
  public static final Map<String, String> ENVIRONMENT =
      Map.of(
          "AWS_EC2_METADATA_DISABLED",
          "true",
          "AWS_ENDPOINT_URL",
          "http://127.0.0.1:1",
          "AWS_REGION",
          Minio.REGION,
          "AWS_ACCESS_KEY_ID",
          KEYS.id(),
          "AWS_SECRET_ACCESS_KEY",
          KEYS.secret(),
          "AWS_CONFIG_FILE",
          "/dev/null",
          "AWS_SHARED_CREDENTIALS_FILE",
          "/dev/null");

  private static final AtomicInteger BUCKETS = new AtomicInteger();

  private final String name = "bucket-" + BUCKETS.incrementAndGet();
  private final S3Client s3;
  private final Relay relay;

  public TestBucket() throws IOException, InterruptedException {
    int port = Minio.port();
    s3 =
        S3Client.builder()
            .endpointOverride(URI.create("http://127.0.0.1:" + port))
            .region(Region.of(Minio.REGION))
            .forcePathStyle(true)
            .credentialsProvider(
                StaticCredentialsProvider.create(
                    AwsBasicCredentials.create(KEYS.id(), KEYS.secret())))
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .build();
    s3.createBucket(create -> create.bucket(name));
    relay = new Relay(port);
  }

  public String name() {
    return name;
  }

  public String url(String key) {
    return "s3://" + name + "/" + key;
  }

  public Relay relay() {
    return relay;
  }

  /** The test's own client. */
  public S3Client s3() {
    return s3;
  }

  /** The settings that allow this bucket to a server in this JVM. */
  public StoreSettings settings() {
    return new StoreSettings(
        List.of(url("")),
        relay.endpoint(),
        Minio.REGION,
        null,
        null,
        KEYS,
        StoreSettings.Patience.DEFAULTS);
  }

  /** The flags that allow this bucket to a process, which has {@link #KEYS} in its environment. */
  public List<String> flags() {
    return List.of(
        "--data-dirs", url(""), "--s3-endpoint", relay.endpoint(), "--s3-region", Minio.REGION);
  }

  /** Writes an object and returns its URL. */
  public String put(String key, byte[] content) {
    s3.putObject(put -> put.bucket(name).key(key), RequestBody.fromBytes(content));
    return url(key);
  }

  public String put(String key, String content) {
    return put(key, content.getBytes(StandardCharsets.UTF_8));
  }

  /** Copies a file, or all files below a directory, and returns the URL of the copy. */
  public String put(String key, Path tree) throws IOException {
    try (Stream<Path> files = Files.walk(tree)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        s3.putObject(
            put -> put.bucket(name).key(Path.of(key).resolve(tree.relativize(file)).toString()),
            file);
      }
    }
    return url(key);
  }

  public byte[] bytes(String key) {
    return s3.getObjectAsBytes(get -> get.bucket(name).key(key)).asByteArray();
  }

  public String text(String key) {
    return new String(bytes(key), StandardCharsets.UTF_8);
  }

  public void delete(String key) {
    s3.deleteObject(delete -> delete.bucket(name).key(key));
  }

  /** The keys of all objects. */
  public List<String> keys() {
    return s3.listObjectsV2Paginator(list -> list.bucket(name)).contents().stream()
        .map(S3Object::key)
        .toList();
  }

  /** The open uploads among all that were begun through the relay. */
  public List<Upload> openUploads() {
    return relay.requests().stream()
        .filter(Relay.Request::beginsUpload)
        .map(request -> URI.create(request.target()).getPath().substring(name.length() + 2))
        .distinct()
        .flatMap(key ->
            s3.listMultipartUploads(list -> list.bucket(name).prefix(key)).uploads().stream())
        .map(open -> new Upload(url(open.key()), open.uploadId()))
        .toList();
  }

  @Override
  public void close() {
    relay.close();
    s3.close();
  }
}
