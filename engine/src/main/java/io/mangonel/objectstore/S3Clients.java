package io.mangonel.objectstore;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Makes each call to S3 with the client for its bucket's region. */
final class S3Clients {
  private static final String GOOGLE = "https://storage.googleapis.com";

  /** The region, the clock and the credentials may each need one correction. */
  private static final int CORRECTIONS_MAX = 3;

  private final StoreSettings settings;
  private final SdkHttpClient transport;
  private final StoreCredentials credentials;
  private final @Nullable String endpoint;
  private final String firstRegion;
  private final Map<String, String> regionOfBucket = new ConcurrentHashMap<>();
  private final Map<Site, S3Client> clients = new ConcurrentHashMap<>();

  private final KeyRing ring;

  /** The credentials of the call that this thread makes; none for the process's own. */
  private static final ScopedValue<Optional<ScopedKeys>> SIGNER = ScopedValue.newInstance();

  private record Site(@Nullable String endpoint, String region, @Nullable Boolean pathStyle) {
    boolean mayBeMinio() {
      return endpoint != null && !endpoint.equals(GOOGLE);
    }
  }

  S3Clients(StoreSettings settings, SdkHttpClient transport, KeyRing ring) {
    this.ring = ring;
    this.settings = settings;
    this.transport = transport;
    this.credentials = new StoreCredentials(settings.keys());
    this.endpoint =
        Optional.ofNullable(settings.endpoint())
            .or(() -> variable("AWS_ENDPOINT_URL_S3"))
            .or(() -> variable("AWS_ENDPOINT_URL"))
            .orElse(null);
    if (endpoint != null && !ObjectUrl.isEndpoint(endpoint)) {
      throw new IllegalArgumentException("the endpoint is no URL");
    }
    boolean amazon = endpoint == null;
    this.firstRegion =
        Optional.ofNullable(settings.region())
            .or(() -> variable("AWS_REGION"))
            .or(() -> variable("AWS_DEFAULT_REGION"))
            .orElseGet(() -> defaultRegion(amazon));
  }

  private static Optional<String> variable(String name) {
    return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isBlank());
  }

  /**
   * The region of an EC2 instance means nothing to other stores, so it is looked up only for AWS.
   */
  private static String defaultRegion(boolean amazon) {
    try {
      return (amazon ? new DefaultAwsRegionProviderChain() : new AwsProfileRegionProvider())
          .getRegion()
          .id();
    } catch (SdkException unknown) {
      return Region.US_EAST_1.id();
    }
  }

  /**
   * Makes a call, and repeats it at once if the answer shows how to correct it.
   *
   * @param permission the IAM action that the call needs
   */
  <T> T call(ObjectUrl url, String permission, Function<S3Client, T> call) throws IOException {
    Optional<ScopedKeys> keys = ring.find(url);
    boolean renewed = keys.isPresent();
    for (int corrections = 0; ; corrections++) {
      Site site = site(url, keys);
      try {
        return ScopedValue.where(SIGNER, keys)
            .call(() -> call.apply(clients.computeIfAbsent(site, this::client)));
      } catch (S3Exception failed) {
        // The SDK takes the store's time from an answer that complains about the clock.
        boolean corrected = learnsRegion(url, site, failed) || failed.isClockSkewException();
        if (!corrected && !renewed && S3Errors.isOfCredentials(failed)) {
          credentials.forget();
          renewed = true;
        } else if (!corrected || corrections >= CORRECTIONS_MAX) {
          throw S3Errors.explain(url, permission, failed);
        }
      } catch (StoreCredentials.Absent absent) {
        throw absent.explain(url);
      } catch (SdkException | UncheckedIOException failed) {
        throw new IOException(failed);
      }
    }
  }

  private Site site(ObjectUrl url, Optional<ScopedKeys> keys) {
    String server = keys.map(ScopedKeys::endpoint).orElse(endpoint);
    Boolean pathStyle = keys.map(ScopedKeys::pathStyle).orElse(settings.pathStyle());
    if (server == null && url.scheme().equals("gs")) {
      return new Site(GOOGLE, "auto", pathStyle);
    }
    String region =
        Optional.ofNullable(regionOfBucket.get(server + " " + url.bucket()))
            .or(() -> keys.map(ScopedKeys::region))
            .orElse(firstRegion);
    return new Site(server, region, pathStyle);
  }

  /**
   * The SDK's synchronous client asks for credentials on the caller's thread, so one client serves
   * all users.
   */
  private AwsCredentials signing() {
    return SIGNER.get().map(StoreCredentials::of).orElseGet(credentials::resolveCredentials);
  }

  private boolean learnsRegion(ObjectUrl url, Site site, S3Exception failed) {
    Optional<String> told =
        Optional.ofNullable(failed.awsErrorDetails())
            .map(details -> details.sdkHttpResponse())
            .flatMap(response -> response.firstMatchingHeader("x-amz-bucket-region"))
            .filter(region -> region.matches("[A-Za-z0-9-]+") && !region.equals(site.region()));
    told.ifPresent(region -> regionOfBucket.put(site.endpoint() + " " + url.bucket(), region));
    return told.isPresent();
  }

  private S3Client client(Site site) {
    var builder =
        S3Client.builder()
            .httpClient(transport)
            .credentialsProvider((AwsCredentialsProvider) this::signing)
            .region(Region.of(site.region()))
            .forcePathStyle(Objects.requireNonNullElse(site.pathStyle(), site.endpoint() != null))
            // Many stores know neither the newer checksums nor chunked signing. All check
            // Content-MD5.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
            .overrideConfiguration(all ->
                all.retryStrategy(AwsRetryStrategy.doNotRetry())
                    .executionInterceptors(
                        site.mayBeMinio() ? List.of(new PaddedCompletions()) : List.of()));
    if (site.endpoint() != null) {
      builder.endpointOverride(URI.create(site.endpoint()));
    }
    return builder.build();
  }

  void close() {
    clients.values().forEach(S3Client::close);
    credentials.close();
  }
}
