package io.mangonel.objectstore;

import io.mangonel.objectstore.StoreSettings.AccessKeys;
import java.io.IOException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.profiles.ProfileFileSupplier;

/**
 * The credentials that sign requests. The AWS default chain renews temporary ones before they
 * expire.
 */
final class StoreCredentials implements AwsCredentialsProvider {
  private static final Pattern REFUSAL = Pattern.compile("Service: (\\w+), Status Code: (\\d{3})");

  private final @Nullable AccessKeys keys;
  private volatile AwsCredentialsProvider provider;
  private volatile boolean found;

  /** No source has credentials. The chain's own text is left out, because it may quote a key. */
  static final class Absent extends RuntimeException {
    private static final long serialVersionUID = 1;
    private final boolean passing;

    private Absent(String detail, boolean passing) {
      super("no credentials were found" + detail);
      this.passing = passing;
    }

    IOException explain(ObjectUrl url) {
      return passing
          ? new IOException(getMessage())
          : ObjectStoreException.denied(
              url,
              getMessage()
                  + ": set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY or AWS_PROFILE, give the"
                  + " machine a role, or use --s3-anonymous for a public bucket");
    }
  }

  StoreCredentials(@Nullable AccessKeys keys) {
    this.keys = keys;
    this.provider = provider(keys);
  }

  private static AwsCredentialsProvider provider(@Nullable AccessKeys keys) {
    if (keys == null) {
      // This supplier reads the profile files again when they change.
      return DefaultCredentialsProvider.builder()
          .profileFile(ProfileFileSupplier.defaultSupplier())
          .build();
    }
    return keys.equals(AccessKeys.ANONYMOUS)
        ? AnonymousCredentialsProvider.create()
        : StaticCredentialsProvider.create(AwsBasicCredentials.create(keys.id(), keys.secret()));
  }

  static AwsCredentials of(ScopedKeys keys) {
    if (keys.keyId().isEmpty()) {
      return AnonymousCredentialsProvider.create().resolveCredentials();
    }
    return keys.sessionToken() == null
        ? AwsBasicCredentials.create(keys.keyId(), keys.secret())
        : AwsSessionCredentials.create(keys.keyId(), keys.secret(), keys.sessionToken());
  }

  @Override
  public AwsCredentials resolveCredentials() {
    try {
      AwsCredentials credentials = provider.resolveCredentials();
      found = true;
      return credentials;
    } catch (RuntimeException failed) {
      forget();
      Matcher refusal = REFUSAL.matcher(String.valueOf(failed.getMessage()));
      if (refusal.find()) {
        throw new Absent(
            " (%s answered HTTP %s)"
                .formatted(refusal.group(1).toUpperCase(Locale.ROOT), refusal.group(2)),
            found || Retries.isPassing(Integer.parseInt(refusal.group(2))));
      }
      // A source that has answered before, or a token service that is out of reach, may come back.
      throw new Absent(
          "",
          found || String.valueOf(failed.getMessage()).contains("Unable to execute HTTP request"));
    }
  }

  /** Drops cached credentials, so that the next request asks their source. */
  synchronized void forget() {
    close();
    provider = provider(keys);
  }

  void close() {
    if (provider instanceof DefaultCredentialsProvider chain) {
      chain.close();
    }
  }
}
