package io.mangonel.objectstore;

import io.mangonel.objectstore.ObjectStoreException.Kind;
import java.io.IOException;
import java.util.Set;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Puts the errors of S3 into words. The store's own text is left out, because it may quote a key.
 */
final class S3Errors {
  private static final Set<String> PASSING =
      Set.of(
          "RequestTimeout",
          "SlowDown",
          "InternalError",
          "ServiceUnavailable",
          "OperationAborted",
          "ConditionalRequestConflict",
          "IncompleteBody",
          "BadDigest",
          "ThrottlingException",
          "KMS.ThrottlingException");
  private static final String CHECK_KEYS =
      "check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, the profile or the role";

  private S3Errors() {}

  /** The error code, such as NoSuchKey, or the HTTP status if there is none. */
  static String code(S3Exception failed) {
    String code = failed.awsErrorDetails() == null ? null : failed.awsErrorDetails().errorCode();
    return code != null && code.matches("[\\w.]{1,64}") ? code : "HTTP " + failed.statusCode();
  }

  /** Whether the store did not accept the credentials, so that newer ones may help. */
  static boolean isOfCredentials(S3Exception failed) {
    return Set.of(
            "ExpiredToken",
            "TokenRefreshRequired",
            "InvalidToken",
            "InvalidTokenId",
            "InvalidAccessKeyId",
            "SignatureDoesNotMatch")
        .contains(code(failed));
  }

  /**
   * Returns an {@link ObjectStoreException} unless another try may help.
   *
   * @param permission the IAM action that the call needs
   */
  static IOException explain(ObjectUrl url, String permission, S3Exception failed) {
    int status = failed.statusCode();
    String code = code(failed);
    if (status == 507) {
      return ObjectStoreException.denied(url, "the store is full (" + code + "): make room in it");
    }
    if (Retries.isPassing(status) || PASSING.contains(code)) {
      return new IOException(code);
    }
    if (status == 412 || status == 416) {
      return ObjectStoreException.changed(url);
    }
    if (status == 404) {
      return new ObjectStoreException(
          Kind.MISSING,
          url,
          switch (code) {
            case "NoSuchBucket" ->
                "there is no bucket "
                    + url.bucket()
                    + ": create it, or check its name and --s3-endpoint";
            case "NoSuchUpload" -> "its upload was aborted: run the statement again";
            default -> "there is no such object: check its name";
          });
    }
    if (isOfCredentials(failed)) {
      return ObjectStoreException.denied(
          url, "the credentials are wrong or have expired (" + code + "): " + CHECK_KEYS);
    }
    String problem =
        switch (code) {
          case "RequestTimeTooSkewed" ->
              "the clocks of this machine and the store differ (%s): set them right";
          case "PermanentRedirect",
              "AuthorizationHeaderMalformed",
              "IllegalLocationConstraintException",
              "InvalidRegion" ->
              "the bucket is in another region (%s): set --s3-region";
          case "InvalidObjectState" -> "the object is archived (%s): restore it first";
          default ->
              status == 401 || status == 403
                  ? "access is denied (%s): the credentials need the permission " + permission
                  : "the store refuses the request (%s): check the name, --s3-endpoint and --s3-path-style";
        };
    return ObjectStoreException.denied(url, problem.formatted(code));
  }
}
